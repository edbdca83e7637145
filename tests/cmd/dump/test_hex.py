# SPDX-License-Identifier: Apache-2.0
"""dump --hex shows the stored bytes, and masks secrets."""
import gzip
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import GZIP, METADATA, batch, batches
from kit.commands import TESTDATA, kmeta, kmeta_json

SEGMENT = TESTDATA / 'real/kraft-4.3-full/node-1' / METADATA / f'{0:020}.log'
PASSWORD = made.config(4, '1', 'ssl.key.password', 'hunter2')


def rows(text):
    return [(int(position), digits.replace(' ', '')) for position, digits in re.findall(r'(?m)^# *(\d+) ((?: \S\S)+)', text)]


def test_each_row_has_the_bytes_at_its_position():
    data, text = SEGMENT.read_bytes(), kmeta('dump', '--hex', '--batch', '--show-secrets', SEGMENT).stdout
    assert all(data.hex().startswith(digits, 2 * position) for position, digits in rows(text))
    assert sum(len(digits) for _, digits in rows(text)) // 2 == sum(
        61 + sum(len(record.key or b'') + len(record.value) for record in each.records()) for each in batches(SEGMENT))
    assert re.sub(r'(?m)^#.*\n', '', text) == kmeta('dump', '--batch', '--show-secrets', SEGMENT).stdout


def test_exactly_the_secret_fields_are_masked():
    masked = kmeta_json('dump', '--hex', SEGMENT)
    assert ['*' in record['valueHex'] for record in masked] == ['[hidden]' in str(record['data']) for record in masked]
    Path('log').write_bytes(batch([PASSWORD]))
    assert kmeta_json('dump', '--hex', 'log')[0]['valueHex'] == PASSWORD[:-9].hex() + '**' * 8 + '00'
    text = kmeta('dump', '--hex', 'log').stdout
    assert ''.join(digits for _, digits in rows(text)) == PASSWORD[:-9].hex() + '**' * 8 + '00'
    assert 'hun' not in text and 'ter2' not in text


def test_a_record_that_cannot_be_decoded_is_masked():
    Path('log').write_bytes(batch([PASSWORD[:-1], made.topic('orders', bytes(16))[:-1]]))
    assert [set(record['valueHex']) for record in kmeta_json('dump', '--hex', 'log', statuses=(2,))] == [{'*'}, {'*'}]
    assert b'orders'.hex() in kmeta_json('dump', '--hex', '--show-secrets', 'log', statuses=(2,))[1]['valueHex']


def test_a_corrupt_compressed_batch_shows_its_stored_header():
    plain = batch([made.NO_OP])
    Path('log').write_bytes(plain)
    packed = next(batches('log')).changed(gzip.compress(plain[61:]), attributes=GZIP)
    Path('log').write_bytes(packed)
    assert '# value: 4 bytes, decompressed\n#         0  01 14 00 00' in kmeta('dump', '--hex', 'log').stdout
    Path('log').write_bytes(packed[:-1] + b'x')
    text = kmeta('dump', '--hex', '--batch', '--salvage', 'log', statuses=(2,)).stdout
    assert ''.join(digits for _, digits in rows(text)) == packed[:61].hex()


def test_the_json_can_be_read_back():
    Path('dump.json').write_text(kmeta('dump', '--json', '--hex', '--batch', '--show-secrets', SEGMENT).stdout)
    assert kmeta('dump', 'dump.json').stdout == kmeta('dump', SEGMENT).stdout


@pytest.mark.parametrize('style', ['kafka', 'arrow'])
def test_other_formats_are_refused(style):
    assert '--hex requires text or JSON' in kmeta('dump', '--hex', '-o', style, SEGMENT, statuses=(2,)).stderr
