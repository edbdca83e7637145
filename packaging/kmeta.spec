# SPDX-License-Identifier: Apache-2.0
# kmeta.spec: the static program as an RPM. make rpm defines kmeta_version and kmeta_tree.

# The program is stripped already, and may be for another architecture.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The rpm of Red Hat 7 does not read zstd.
%global _binary_payload w9.xzdio
%global _buildhost kmeta
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: kmeta
Version: %{kmeta_version}
Release: 1
Summary: Tools for the metadata log of Apache Kafka
License: Apache-2.0
AutoReqProv: no

%description
kmeta prints, checks, compares and repairs the metadata log of a Kafka cluster
(KRaft). It needs neither Kafka nor Java nor any library.

%install
cd '%{kmeta_tree}'
share='%{buildroot}/usr/share'
mkdir -p "$share"
cp -a bin '%{buildroot}/usr/'
cp -a share/man "$share/"
install -D -m 644 -t "$share/bash-completion/completions" share/completions/bash/*
install -D -m 644 -t "$share/zsh/site-functions" share/completions/zsh/*
install -D -m 644 -t "$share/fish/vendor_completions.d" share/completions/fish/*
install -D -m 644 -t "$share/licenses/kmeta" LICENSE share/licenses/*
install -D -m 644 -t "$share/doc/kmeta" README.md
cp -a docs "$share/doc/kmeta/"

%files
%defattr(-,root,root)
/usr/bin/kmeta*
/usr/share/man/man*/kmeta*
/usr/share/bash-completion/completions/*
/usr/share/zsh/site-functions/*
/usr/share/fish/vendor_completions.d/*
%license /usr/share/licenses/kmeta
%doc /usr/share/doc/kmeta
