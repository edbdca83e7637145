#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Spoil a file of batches.

usage: spoil.py FILE NUMBER HOW    the batch with this number, from 0 on, or from the last, which is -1
       spoil.py FILE random SEED   a random change

HOW is flip, zero, cut, drop, end, base, epoch, branch, swap, far, move or repeat.
branch makes it another sound batch in another epoch. flip changes a byte that the checksum covers,
base and epoch a bit of the header that it does not cover; cut ends the file inside the batch, end before it;
swap exchanges the batch with the next one, far with the fourth one behind it, and move puts it behind that one;
repeat appends it and all later ones to the file again.
"""

import random
import sys

from kit.batches import split


def batches(data):
    return [(each.position, len(each.data)) for each in split(data)]


def spoil(data, at, size, how):
    if how == 'flip':
        data[at + size - 3] ^= 0x5a
    elif how == 'zero':
        data[at:at + size] = bytes(size)
    elif how == 'cut':
        del data[at + 30:]
    elif how == 'end':
        del data[at:]
    elif how == 'drop':
        del data[at:at + size]
    elif how == 'swap':
        behind = at + size + len(next(split(data[at + size:])).data)
        data[at:behind] = data[at + size:behind] + data[at:at + size]
    elif how in ('far', 'move'):
        after = [data[i:i + n] for i, n in batches(data) if at <= i][:5]
        new = after[1:] + after[:1] if how == 'move' else after[4:] + after[1:4] + after[:1]
        data[at:at + sum(map(len, after))] = b''.join(new)
    elif how == 'repeat':
        data += data[at:]
    elif how == 'base':
        data[at + 6] ^= 4
    elif how == 'epoch':
        data[at + 15] ^= 8
    elif how == 'branch':
        old = next(split(data[at:]))
        data[at:at + size] = old.changed(epoch=old.epoch ^ 8, first_time=old.first_time + 1, time=old.time + 1)


def main():
    name, number, how = sys.argv[1:]
    with open(name, 'rb') as file:
        data = bytearray(file.read())
    found = batches(data)
    if number == 'random':
        dice = random.Random(how)
        number = dice.randrange(len(found))
        how = dice.choice(['flip', 'zero', 'cut', 'drop', 'base', 'epoch'])
    spoil(data, *found[int(number)], how)
    with open(name, 'wb') as file:
        file.write(data)


main()
