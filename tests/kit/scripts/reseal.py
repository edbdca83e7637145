#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""reseal.py FILE OLD NEW: replaces bytes in a file, and computes the checksums of its batches again.

OLD and NEW must have the same length, and have the form of Python bytes without quotes.
"""
import sys

from kit.batches import resealed


def main():
    path, *texts = sys.argv[1:]
    old, new = (text.encode('latin-1').decode('unicode_escape').encode('latin-1') for text in texts)
    with open(path, 'rb') as file:
        data = bytearray(file.read())
    if len(old) != len(new) or old not in data:
        sys.exit(f'{path}: nothing to replace')
    with open(path, 'wb') as file:
        file.write(resealed(data.replace(old, new)))


main()
