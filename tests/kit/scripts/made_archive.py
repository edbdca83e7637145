#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""made_archive.py KIND NODE: prints a tar archive with the directory NODE as "node", after members of a KIND
that tar would not write."""
import gzip
import io
import os
import sys
import tarfile

LOG = 'node/__cluster_metadata-0'


def member(name: str, content: bytes = b'', **fields: object) -> bytes:
    info = tarfile.TarInfo(name)
    for key, value in {'size': len(content), **fields}.items():
        setattr(info, key, value)
    return info.tobuf() + content + bytes(-len(content) % 512)


def link(name: str, target: str, kind: bytes = tarfile.SYMTYPE) -> bytes:
    return member(name, type=kind, linkname=target)


def members_of(kind: str) -> bytes:
    """Returns them packed by gzip. Those that try to get outside aim at the working directory."""
    here = os.getcwd()
    if kind == 'many':
        return gzip.compress(member('a-0/00000000000000000000.index') * 1000) * 4001
    return gzip.compress({
        'outside': member('../' * 20 + f'{here}/out/quorum-state') + member(f'{here}/out/quorum-state') +
        link('link', f'{here}/out') + member('link/quorum-state') + member('a/' * 40 + 'quorum-state'),
        'macos': member(f'{LOG}/._00000000000000000000.log', b'x') + member(f'__MACOSX/{LOG}/x') + member('node/.DS_Store'),
        'link': link(f'{LOG}/00000000000000000999.log', f'{here}/out/kept'),
        'hard-link': link('node/meta.properties', f'../../../{here}/out/kept', tarfile.LNKTYPE),
        'directory-link': link('other/__cluster_metadata-0', '/'),
        'large-log': member(f'{LOG}/00000000000000000999.log', size=9 << 30) + bytes(1 << 20),
        'large-other': member('other', size=5 << 30),
        'large-file': member('other', size=17 << 30),
    }[kind])


def main(kind: str, node: str) -> None:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode='w') as archive:
        archive.add(node, 'node')
    sys.stdout.buffer.write(members_of(kind) + gzip.compress(out.getvalue()))


if __name__ == '__main__':
    main(*sys.argv[1:])
