# SPDX-License-Identifier: Apache-2.0
"""arrow_columns.py NAME: prints place, name and type of each column of the Arrow stream on standard input."""
import struct
import sys

# Slots of the tables in Arrow's Message.fbs and Schema.fbs, and the members of its union Type.
HEADER, FIELDS = 2, 1
NAME, TYPE_KIND, TYPE, CHILDREN = 0, 2, 3, 5
TYPES = {2: 'int', 3: 'float', 4: 'binary', 5: 'text', 6: 'bool', 10: 'timestamp', 12: 'list', 13: 'struct'}


class Message:
    def __init__(self, data):
        self.data = data

    def number(self, at, form='<i'):
        return struct.unpack_from(form, self.data, at)[0]

    def slot(self, table, slot):
        return table + self.number(table - self.number(table) + 4 + 2 * slot, '<H')

    def follow(self, at):
        return at + self.number(at)

    def columns(self, prefix, table, slot):
        vector = self.follow(self.slot(table, slot))
        for place in range(self.number(vector)):
            field = self.follow(vector + 4 + 4 * place)
            text = self.follow(self.slot(field, NAME))
            name = f'{prefix}.{self.data[text + 4:text + 4 + self.number(text)].decode()}'
            kind = TYPES[self.number(self.slot(field, TYPE_KIND), '<B')]
            bits = self.number(self.slot(self.follow(self.slot(field, TYPE)), 0)) if kind == 'int' else ''
            yield f'{name} {place} {kind}{bits}'
            if kind in ('list', 'struct'):
                yield from self.columns(name, field, CHILDREN)


if __name__ == '__main__':
    message = Message(sys.stdin.buffer.read()[8:])
    print(*message.columns(sys.argv[1], message.follow(message.slot(message.follow(0), HEADER)), FIELDS), sep='\n')
