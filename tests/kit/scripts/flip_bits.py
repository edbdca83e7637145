#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""flip_bits.py: does kmeta-verify find every bit that changed?

usage: flip_bits.py FILE BATCHES [NAME=BESIDE...]

For every bit, copies the first BATCHES batches of FILE to the current directory, and flips that bit.
With BESIDE, each copy is in its own directory with these files, and only the bits of epochs are
flipped. Prints each field for which no error was found as "batch FIELD", or as "batch FIELD up" or
"down" if a number became larger or smaller; then the number of bits. A shortened sweep flips only a
share of those that the checksum covers.
"""
import os
import shutil
import sys

from kit.batches import split
from kit.commands import kmeta_json
from kit.trials import share

# The fields of a batch's header, and their positions.
FIELDS = [('baseOffset', 0), ('batchLength', 8), ('partitionLeaderEpoch', 12), ('magic', 16),
          ('crc', 17), ('the rest', 21)]
AT_ONCE = 2000


def field(data, places, bit):
    """The field of the bit, and whether flipping it makes the value larger or smaller."""
    batch = next(n for n, end in enumerate(places[1:]) if bit // 8 < end)
    name, start = [f for f in FIELDS if places[batch] + f[1] <= bit // 8][-1]
    was_set = data[bit // 8] >> bit % 8 & 1
    is_sign = bit == (places[batch] + start) * 8 + 7
    return f'{batch} {name}' + (' down' if was_set != is_sign else ' up') * (start < 16)


def main():
    file, count = sys.argv[1], int(sys.argv[2])
    beside = [argument.split('=', 1) for argument in sys.argv[3:]]
    with open(file, 'rb') as source:
        data = source.read()
    places = [0, *(batch.end_position for batch in split(data))][:count + 1]
    data = data[:places[-1]]

    fields = {bit: what for bit in range(len(data) * 8) if 'Epoch' in (what := field(data, places, bit)) or not beside}
    covered, address = [bit for bit, what in fields.items() if what.endswith('the rest')], {}
    for bit in sorted(fields.keys() - covered | set(share(covered))):
        copy = bytearray(data)
        copy[bit // 8] ^= 1 << bit % 8
        name = os.path.join(str(bit), os.path.basename(file))
        os.mkdir(str(bit))
        with open(name, 'wb') as target:
            target.write(copy)
        for other, path in beside:
            shutil.copy(path, os.path.join(str(bit), other))
        address[str(bit)] = fields[bit], str(bit) if beside else name

    missed = dict(address)
    every = [path for _, path in address.values()]
    for start in range(0, len(every), AT_ONCE):
        for finding in kmeta_json('verify', '--skip=nodes', *every[start:start + AT_ONCE], statuses=(1,)):
            if finding.get('severity') == 'error':
                missed.pop(finding['file'].split('/')[0], None)
    for what in dict.fromkeys(what for what, _ in missed.values()):
        print(what)
    print(len(fields))


main()
