# The static program on nothing: make dist-static && docker build -t kmeta .
#
#   docker run --rm -v /var/lib/kafka/metadata:/log:ro kmeta /log
#
# --target=debug has a shell as well, for kubectl debug on the pod of a broker or controller.
ARG VERSION=3.0.0
ARG ARCH=x86_64

FROM scratch AS unpacked
ARG VERSION
ARG ARCH
COPY build/kmeta-${VERSION}-linux-${ARCH} /kmeta

FROM debian:13-slim AS debug
COPY --from=unpacked /kmeta /usr/local
ENTRYPOINT []
CMD ["bash"]

FROM scratch
COPY --from=unpacked /kmeta/bin /bin
COPY --from=unpacked /kmeta/LICENSE /kmeta/share/licenses /licenses/
# Some input needs a temporary file, and there is no mkdir.
WORKDIR /tmp
WORKDIR /
ENTRYPOINT ["/bin/kmeta"]
CMD ["help"]
