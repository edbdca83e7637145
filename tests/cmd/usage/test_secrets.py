# SPDX-License-Identifier: Apache-2.0
"""test_secrets.py: every secret has a marker, which no output and no redacted copy may contain."""
import base64
import json
import re
import shutil
import struct
from pathlib import Path

import pytest
from kit import made
from kit.batches import HEADER, METADATA, TIME, batch, batch_around, compact, record, resealed, sized, split
from kit.commands import BIN, PROJECT, kmeta, kmeta_json
from kit.trials import lots, told

SECRET = 'QZJ' * 8
RAW = SECRET.encode()
MARKER = re.compile(b'|'.join([b'QZJQ|ZJQZ|JQZJ|51 ?5a ?4a ?51', *(base64.b64encode(RAW[i:i + 6]) for i in range(3))]))
SEGMENT = f'{METADATA}/{0:020}.log'
PASSWORD = made.config(4, '1', 'listener.name.ssl.ssl.key.password', SECRET)
URL = 'sasl.oauthbearer.jwks.endpoint.url'
# Of an unknown type, and of an unknown version.
UNKNOWN = [b'\1\x90\x4e\0' + RAW, b'\1\2\x09' + RAW]
TAGGED = made.topic('tagged', b'g' * 16)[:-1] + b'\1\x63' + bytes([len(RAW)]) + RAW
PROPERTIES = ('process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@h:9093\n'
              'listeners=PLAINTEXT://h:9092,CONTROLLER://h:9093\ncontroller.listener.names=CONTROLLER\n')
# What a command needs besides its options; the default is the node.
OPERANDS = {'browse': ['--print', '--size=200x40', '--command=GS', 'node'], 'diff': ['node@5', 'node'],
            'sql': ['node', 'SELECT * FROM records; SELECT * FROM configs; SELECT * FROM tokens; SELECT * FROM scram'],
            'recover': ['--out=out', '--force', 'node'], 'collect': ['--out=out.tar', 'node'],
            'history': ['node', '*'], 'redact': ['--out=out', 'node'], 'salvage': ['--out=out', 'node']}
# Fetch reads no files, and copies batches without decoding them.
COMMANDS = sorted({path.stem for path in PROJECT.glob('cmd/*.c') if (BIN / f'kmeta-{path.stem}').exists()} - {'fetch'})
needs_redact = pytest.mark.skipif('redact' not in COMMANDS, reason='built without kmeta-redact')
needs_browse = pytest.mark.skipif('browse' not in COMMANDS, reason='built without kmeta-browse')


def write_node(*more):
    """Returns the bytes of the log."""
    values = [made.feature('metadata.version', 14), made.broker(1, False), made.topic('orders', b't' * 16),
              made.partition(b't' * 16, 0, [1], [1], 0), PASSWORD, made.config(2, 'orders', 'plugin.sas', SECRET),
              b'\1\x0b\0' + compact(b'alice') + b'\1' + compact((RAW * 2)[:32]) * 3 + struct.pack('>i', 4096) + b'\0',
              b'\1\x0a\0' + compact(b'User:alice') * 2 + b'\1' + struct.pack('>qqq', 1, 9, 5) + compact(RAW[:22]) + b'\0',
              made.config(4, '1', URL, f'https://me:{SECRET}/{SECRET}@idp/keys'), *more]
    data = made.control_batch([made.leader_change(1, [1])], 0, 1)
    data += b''.join(batch([value], offset=offset) for offset, value in enumerate(values, 1))
    made.write_node(Path('node'), 1)
    made.write_metadata(Path('node'), Path(SEGMENT).name, data)
    return data


def shows_secret(*words):
    done = kmeta(*words, statuses=(0, 1, 2, 3), text=False, may_be_silent=True)
    return bool(MARKER.search(done.stdout + done.stderr))


def codes(path):
    return {line['code'] for line in kmeta_json('verify', path, statuses=(0, 1, 2)) if 'code' in line}


def redact(source='node', *options):
    shutil.rmtree('copy', ignore_errors=True)
    done = kmeta('redact', '--out=copy', source, *options, statuses=(0, 1))
    assert not any(MARKER.search(path.read_bytes()) for path in Path('copy').rglob('*') if path.is_file())
    return done


@pytest.mark.parametrize('command', COMMANDS)
def test_no_option_or_format_shows_a_secret(command):
    write_node()
    operands = OPERANDS.get(command, ['node'])
    options = {option['name']: option for option in json.loads(kmeta(command, '--print-table-of-options').stdout)['options']}
    formats, kinds = ([f'--{name}={word}' for word, _ in options.get(name, {}).get('words', [])] for name in ('output', 'kind'))
    flags = [f'--{name}' for name, option in options.items()
             if 'argument' not in option and name not in ('show-secrets', 'follow', 'help', 'version')]
    kmeta(command, *operands, statuses=(0, 1))
    for form in formats or ['--utc']:
        for option in flags + kinds:
            shutil.rmtree('out', ignore_errors=True)
            Path('out.tar').unlink(missing_ok=True)
            assert not shows_secret(command, form, option, *operands)
    if command in ('browse', 'diff', 'dump', 'history', 'sql'):
        assert shows_secret(command, '--show-secrets', *operands)


@needs_browse
@pytest.mark.parametrize(('before', 'after'), [
    ('So', ''), ('So?', 'q'), ('S?', 'q'), ('So<Enter>', '<Backspace>'), ('Ez', ''), ('EzT', 'Ez'), ('s', ''),
    ('Tc/sas<Enter>', ''),
    (':tokens<Enter>o', ''), (':tokens<Enter>o<Enter>', ''), (':tokens<Enter><Enter>o', '<Backspace>'), (':4<Enter>maGd', '')])
def test_x_reaches_every_view(before, after):
    write_node()
    browse = ('browse', '--print', '--size=200x40', 'node')
    assert not shows_secret(*browse, f'--command=GX{before}X{after}')
    if 'tokens' not in before:
        screens = (kmeta(*browse, f'--command=G{keys}{after}<C-l>').stdout
                   for keys in (f'X{before}', f'{before}X', f'X{before}XX'))
        counts = {screen.count(SECRET[:9]) for screen in screens}
        assert len(counts) == 1 and counts != {0}


@needs_browse
@pytest.mark.parametrize('key', 'YW')
def test_saved_secrets_are_private(key):
    write_node()
    kmeta('browse', '--print', '--size=300x30', f'--command=G{key}hidden<Enter>X{key}shown<Enter>', 'node', umask=0o22)
    assert MARKER.search(Path('shown').read_bytes())
    assert [Path(name).stat().st_mode & 0o777 for name in ('hidden', 'shown')] == [0o644, 0o600]


@pytest.mark.parametrize(('line', 'shown'), [
    (f'num.io.threads=8ssl.key.password={SECRET}', '8ssl.key.password=[hidden]'),
    (f'broker.rack=r1ssl.key.password = {SECRET}', 'r1ssl.key.password [hidden]'),
    (f'broker.rack=r1KAFKA_SSL_KEYSTORE_KEY={SECRET}', 'KEYSTORE_KEY='),
    (f'log.dirs=/datarsm.config.key=a,{SECRET}', '/datarsm.config.key='),
    (f'log.dirs=/,/datarsm.config.key=,{SECRET}', '/,/datarsm.config.key=[hidden]'),
    (f'log.cleanup.policy=deletesasl.jaas.config=a,{SECRET}', 'jaas.config='),
    (f'ssl.keystore.key=-----BEGIN PRIVATE KEY-----\n{SECRET}==\n', '(line 7)'),
    (f'num.io.threads=8ssl.key.password:{SECRET}', '8ssl.key.password:[hidden]'),
    (f'num.io.threads=8ssl.key.password {SECRET}', '8ssl.key.password [hidden]'),
    *((f'sasl.oauthbearer.jwks.endpoint.url=https://me:{SECRET}{mark}{SECRET}@idp/keys', '[hidden]') for mark in '/, @'),
    (f'sasl.oauthbearer.jwks.endpoint.url=https://idp/keys?realm=a&sig={SECRET}', '[hidden]'),
    (f'broker.rack=https://idp?token={SECRET}', 'https://[hidden]'),
    (f'broker.rack=https://{SECRET}/x@idp', 'https://[hidden]'), ('broker.rack=secret:1', 'secret:1'),
    ('num.io.threads=8num.partitions=3', '8num.partitions=3'), ('listners=x', 'listners'),
    ('ssl.principal.mapping.rules=RULE:^CN=(.*),OID.2.5=x/a/', 'OID.2.5=x/a/')])
def test_broken_properties(line, shown):
    write_node()
    Path('server.properties').write_text(PROPERTIES + line)
    table = ('configs', '--all', '--broker=1', '--config=server.properties', 'node')
    assert shown in kmeta(*table).stdout
    for words in (table, ('info', '-v', 'server.properties'), ('verify', '--config=server.properties', 'node')):
        assert not shows_secret(*words)


def test_a_message_quotes_an_invalid_value_up_to_its_first_separator():
    write_node()
    for rest in (f'8 {SECRET}', f'8pw={SECRET}'):
        Path('server.properties').write_text(f'{PROPERTIES}num.io.threads={rest}')
        said = kmeta('verify', '--config=server.properties', 'node', statuses=(1,)).stdout
        assert f"'{rest[:-len(SECRET)]}...'" in said


@pytest.mark.parametrize('line', [f'cannot get https://me:{SECRET}/ {SECRET}@idp/keys', f'bad ssl.passphrase={SECRET}',
                                  f'cannot get https://idp/keys?sv=1&sig={SECRET}',
                                  f'Invalid value 8ssl.key.password:{SECRET} for configuration num.io.threads: no'])
def test_server_logs(line):
    Path('server.log').write_text(f'[2026-12-01 08:00:00,000] ERROR java.lang.RuntimeException: {line} (kafka.Kafka$)\n')
    assert shows_secret('info', '--show-secrets', 'server.log') and not shows_secret('info', 'server.log')


@pytest.mark.parametrize('query', ['?access_token=', '?realm=a&client_secret=', '?API-Key=', '?sv=1&sig=', '?X-Amz-Signature=',
                                   '?access%5Ftoken=', '?auth[token]=', '#id_token=', ';password=', '?to=https://idp/b?code=',
                                   ';jsessionid=', '?passcode='])
def test_a_url_with_a_secret_parameter_is_hidden(query):
    write_node(made.config(4, '2', URL, f'https://idp/jwks{query}{SECRET}'))
    for words in (('dump', 'node'), ('dump', '--json', 'node'), ('dump', '-o', 'kafka', 'node'), ('configs', 'node'),
                  ('diff', 'node@10', 'node'), ('history', 'node', '*'), ('report', '-v', 'node')):
        assert not shows_secret(*words)
    assert shows_secret('dump', '--show-secrets', '--offset=10', 'node')


@pytest.mark.parametrize('url', ['https://idp/oauth2/token?realm=a', 'https://idp/discovery/keys?appid=1&design=token',
                                 'https://idp/keys?p=B2C_1_signin', 'file:///etc/keys/a=b', 'https://idp/keys?'])
def test_a_url_with_other_parameters_is_shown(url):
    write_node(made.config(4, '2', URL, url))
    assert kmeta_json('dump', '--offset=10', 'node')[0]['data']['value'] == url


def test_a_url_with_a_login_is_hidden_on_either_side_of_a_change():
    write_node(made.config(4, '1', URL, 'https://idp/other'))
    for points in (('node@10', 'node'), ('node', 'node@10'), ('node@5', 'node@10')):
        for form in ([], ['--json'], ['--summary'], ['--by-name'], ['-o', 'sh']):
            assert not shows_secret('diff', *form, *points)
    assert 'https://idp/other' in kmeta('configs', 'node').stdout
    Path('dump.json').write_text(kmeta('dump', '--json', '--until=10', 'node').stdout)
    assert 'cannot tell' in kmeta('diff', '-q', 'dump.json', 'node@10', statuses=(2,)).stderr


@pytest.mark.parametrize('form', [[], ['--by-name']])
def test_the_mark_in_a_dump_differs_from_a_plain_url(form):
    write_node(*(made.config(4, '', URL, url) for url in (f'https://me:{SECRET}@idp/keys', 'https://idp/other')))
    Path('dump.json').write_text(kmeta('dump', '--json', '--until=11', 'node').stdout)
    for sides in (('dump.json', 'node'), ('node', 'dump.json')):
        assert URL in kmeta('diff', *form, *sides, statuses=(1,)).stdout
    assert 'cannot tell' in kmeta('diff', *form, 'dump.json', 'node@11', statuses=(2,)).stderr


def write_undecoded(*values):
    """Also a record with a key and a header."""
    data = write_node(*values)
    value = made.topic('keyed', b'k' * 16)
    body = b'\0\0\0' + sized(RAW) + sized(value) + b'\2' + sized(b'login') + sized(RAW)
    made.write_metadata(Path('node'), Path(SEGMENT).name, data + batch_around(sized(body), 1, offset=10 + len(values)))


@pytest.mark.parametrize('value', [*UNKNOWN, TAGGED, b'\1\2\0' + RAW, b'\2\2\0' + RAW])
def test_bytes_that_are_not_decoded_are_hidden(value):
    write_undecoded(value)
    for form in ([], ['--hex'], ['--json', '--batch', '--hex'], ['-o', 'kafka'], ['-o', 'arrow']):
        assert not shows_secret('dump', '--since=10', *form, 'node')
    assert shows_secret('dump', '--offset=10', '--json', '--show-secrets', 'node')
    for words in (['image', '-o', 'records'], ['image', '--json'], ['sql', 'node', 'SELECT * FROM records']):
        assert not shows_secret(*words, '--accept-unknown', *['node'] * (words[0] != 'sql'))
    for offset in (10, 11) * ('browse' in COMMANDS):
        assert not shows_secret('browse', '--print', '--size=200x40', f'--command=:{offset}<Enter><Enter>', 'node')


@pytest.mark.parametrize('value', [*UNKNOWN, b'\1\2\0' + RAW, b'\2\2\0' + RAW])
def test_a_hidden_record_is_no_gap_in_a_dump(value):
    write_node(value, made.topic('later', b'l' * 16))
    Path('dump.json').write_text(kmeta('dump', '--json', '--batch', 'node', statuses=(2,)).stdout)
    for words in (['topics'], ['topics', '--accept-unknown'], ['dump', '--count']):
        files, text = (kmeta(*words, source, statuses=(0, 2), may_be_silent=True) for source in ('node', 'dump.json'))
        assert (files.returncode, files.stdout) == (text.returncode, text.stdout) and 'missing' not in text.stderr


@pytest.mark.parametrize('value', [UNKNOWN[0], TAGGED, PASSWORD])
def test_hidden_bytes_do_not_make_logs_equal(value):
    def status(*sides):
        return kmeta('diff', '--log', *sides, statuses=(0, 1, 2)).returncode

    for name, own in (('a', value), ('b', value.replace(RAW, RAW.lower()))):
        log = batch([made.feature('metadata.version', 14)]) + batch([own], offset=1, time=TIME + 1)
        made.write_metadata(Path(name), Path(SEGMENT).name, log)
        Path(f'{name}.json').write_text(kmeta('dump', '--json', name, statuses=(0, 2)).stdout)
        Path(f'{name}.crc').write_text(kmeta('dump', '--json', '--batch', name, statuses=(0, 2)).stdout)
    assert [status('a.json', other) for other in ('b.json', 'b.crc', 'b')] == [2, 2, 2]
    assert [status('a.crc', other) for other in ('a.crc', 'a', 'b.crc', 'b')] == [0, 0, 1, 1]
    assert [status('b', 'a.json'), status('a.json@1', 'b.json@1'), status('a.json', 'b@1')] == [2, 0, 1]


def test_hidden_bytes_do_not_make_snapshots_equal():
    def status(*sides):
        return kmeta('diff', '--accept-unknown', *sides, statuses=(0, 1, 2)).returncode

    file = f'{5:020}-{1:010}.checkpoint'
    within = f'/__cluster_metadata-0/{file}'
    for name, values in (('a', [UNKNOWN[0]]), ('b', [UNKNOWN[0].replace(RAW, RAW.lower())]), ('twice', [UNKNOWN[0]] * 2)):
        made.write_metadata(Path(name), file, made.checkpoint([], [made.feature('metadata.version', 14), *values], 1))
        for suffix, words in (('json', []), ('shown', ['--show-secrets'])):
            Path(f'{name}.{suffix}').write_text(kmeta('dump', '--json', '--batch', *words, name + within, statuses=(2,)).stdout)
    assert [status('a.json', other) for other in ('b.json', 'b' + within, 'b.shown', 'twice.json')] == [2, 2, 2, 1]
    assert [status('a.shown', other + within) for other in 'ab'] == [0, 1]


def test_no_file_is_written_with_a_mark_in_place_of_bytes():
    def dump(value):
        plain = [made.feature('metadata.version', 14), made.broker(1, False), value]
        made.write_metadata(Path('node'), Path(SEGMENT).name, batch(plain))
        Path('dump.json').write_text(kmeta('dump', '--json', '--batch', 'node', statuses=(0, 2)).stdout)

    made.write_node(Path('node'), 1)
    dump(TAGGED)
    assert '--show-secrets' in kmeta('recover', '--out=a.checkpoint', 'dump.json', statuses=(2,)).stderr
    dump(UNKNOWN[0])
    assert '--show-secrets' in kmeta('salvage', '--out=copy', 'dump.json', statuses=(2,)).stderr
    assert '--show-secrets' in kmeta('recover', '--keep-log', '--out=copy', 'dump.json', statuses=(2,)).stderr
    # A snapshot lacks unknown records anyway.
    for source in ('node', 'dump.json'):
        kmeta('recover', '--force', f'--out={source}.checkpoint', source, statuses=(0, 1))
    assert Path('node.checkpoint').read_bytes() == Path('dump.json.checkpoint').read_bytes()


def test_the_path_of_an_existing_log_directory_is_not_cut():
    write_node()
    node = Path('node').rename('app.name=kafka').resolve()
    Path('server.properties').write_text(f'{PROPERTIES}log.dirs={node}')
    kmeta('verify', '--checksum-only', 'server.properties')
    Path('server.properties').write_text(f'{PROPERTIES}log.dirs={node},/datassl.key.password={SECRET}')
    table = kmeta('configs', '--all', '--broker=1', '--config=server.properties', node).stdout
    assert f'{node},/datassl.key.password=[hidden]' in table


@needs_redact
def test_the_map_has_only_names():
    write_node()
    redact('node', '--map=map')
    names = {json.loads(line)['name'] for line in Path('map').read_text().splitlines()}
    assert names == {'alice', 'host-1', 'orders', 'plugin.sas'}


def flipped(data, at, bit=1):
    return data[:at] + bytes([data[at] ^ bit]) + data[at + 1:]


LAST = batch([PASSWORD], offset=9)
TAILS = [('truncated', LAST[:-5]), ('crc-mismatch', flipped(LAST, 70)), ('bad-length', flipped(LAST, 8, 0x40)),
         ('bad-magic', flipped(LAST, 16)), ('bad-length', bytes(70) + RAW),
         ('bad-payload', batch([PASSWORD], offset=9, attributes=1)),
         ('bad-count', batch_around(record(PASSWORD), 2, offset=9)), ('slack', batch_around(record(PASSWORD) + RAW, 1, offset=9)),
         ('unknown-record', batch([b'\1\x95\x4e\0' + RAW], offset=9)), ('unknown-version', batch([b'\1\4\x09' + RAW], offset=9))]


@needs_redact
@pytest.mark.parametrize(('code', 'tail'), TAILS, ids=[code for code, _ in TAILS])
def test_the_copy_has_the_same_damage_but_never_the_stored_crc(code, tail):
    data = write_node()
    Path('node', SEGMENT).write_bytes(data + tail)
    assert not redact().stderr
    assert code in codes('copy') == codes('node')
    assert not any(tail[17:21]) or tail[17:21] not in Path('copy', SEGMENT).read_bytes()


@needs_redact
def test_copies_of_randomly_corrupted_logs():
    valid = write_node()
    for number, chance in lots(200):
        data = valid
        for each in chance.sample(list(split(valid)), chance.randint(1, 3)):
            at = min(each.position + chance.randrange(chance.choice([HEADER.size, len(each.data)])), len(data) - 1)
            size = chance.randint(1, 90)
            data = chance.choice([flipped(data, at, 1 << chance.randrange(8)), data[:at + 1], data[:at + 1] + data[at + size:],
                                  data[:at] + bytes(size) + data[at + size:], data[:at] + RAW + data[at:]])
        if chance.random() < 0.3:
            data = resealed(flipped(valid, chance.randrange(len(valid)), 1 << chance.randrange(8)))
        Path('node', SEGMENT).write_bytes(data)
        with told(number):
            named = set(re.findall(r'[a-z0-9-]+', redact().stderr))
            assert codes('node') ^ codes('copy') <= named | {'not-checked'}


@needs_redact
def test_a_lost_finding_is_named_and_keeps_the_status():
    write_node()
    Path('node/no-partition').mkdir()
    done = redact()
    lost = codes('node') - codes('copy')
    assert done.returncode == 0 and lost and all(code in done.stderr for code in lost)


@needs_redact
def test_only_a_log_directory_needs_meta_properties():
    write_node()
    Path('node/meta.properties').unlink()
    redact()
    assert 'no-properties' in codes('copy')
    for source in (f'node/{METADATA}', 'node'):
        assert not redact(source).stderr
        kmeta('verify', 'copy')
        assert len({kmeta('info', path, statuses=(0, 1)).stdout.split(':')[0] for path in (source, 'copy')}) == 1
        Path('node/fetch.json').write_text(json.dumps({'address': SECRET, 'gaps': [{'firstOffset': 20, 'lastOffset': 30}]}))
    assert json.loads(Path('copy/fetch.json').read_text())['gaps'] == [{'firstOffset': 20, 'lastOffset': 30}]


@needs_redact
def test_values_without_names_are_kept():
    kept = {'remote.log.reader.threads': '12', 'listener.name.ssl.max.connections': '1000',
            'log.cleanup.policy': 'compact, delete',
            'segment.bytes': '1', 'remote.storage.enable': 'TRUE', 'leader.replication.throttled.replicas': '0:1, ' * 50 + '1:1',
            'min.cleanable.dirty.ratio': '0.5', 'share.isolation.level': 'read_committed', 'compression.type': 'zstd'}
    replaced = {'ssl.key.password': '123456', 'plugin.timeout.ms': '123456', 'ssl.keystore.location': '123456',
                'num.io.threads': '10.1.2.3', 'cleanup.policy': 'compact,alice', 'retention.ms': '1\0alice'}
    hosts = ['localhost', '127.0.0.1', '::', '127.corp.example.x1']
    write_node(*(made.config(4, '', *pair) for pair in (kept | replaced).items()),
               *(made.acl(bytes([n]) * 16, 2, 'orders', 3, 'GroupOfTheDirectoryService:staff', host, 3, 3)
                 for n, host in enumerate(hosts, 1)))
    redact()
    data = [line['data'] for line in kmeta_json('dump', '--show-secrets', 'copy')]
    assert {each.get('value') for each in data} & set((kept | replaced).values()) == set(kept.values())
    assert [each['host'] in hosts for each in data[-4:]] == [True, True, True, False]
    assert re.fullmatch('[b-z]{26}:[^aeiou]{5}', data[-1]['principal'])
