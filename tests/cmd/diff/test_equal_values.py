# SPDX-License-Identifier: Apache-2.0
"""Two values of a config are equal if Kafka parses them to the same setting."""
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import TESTDATA, kmeta

SPELLINGS = TESTDATA / 'cases/same-value-in-another-spelling'
POLICY = TESTDATA / 'cases/deleting-policy-is-said-to-retain-more'
TOPIC, BROKER, GROUP = 2, 4, 32


def write_change(kind, name, before, after):
    """Returns the states with each value."""
    resource = '' if kind == BROKER else 'orders'
    records = [made.feature('metadata.version', 27), made.topic('orders', b'o' * 16), made.partition(b'o' * 16, 0, [1], [1], 0),
               made.config(kind, resource, name, before), made.config(kind, resource, name, after)]
    Path('log').write_bytes(b''.join(batch([record], offset=n) for n, record in enumerate(records)))
    return 'log@4', 'log@5'


@pytest.mark.parametrize(('kind', 'name', 'before', 'after', 'is_equal'), [
    (TOPIC, 'unclean.leader.election.enable', 'false', ' False', True),
    (TOPIC, 'remote.storage.enable', 'true', 'TRUE', True),
    (TOPIC, 'min.cleanable.dirty.ratio', '0.3', '0.300', True),
    (TOPIC, 'min.cleanable.dirty.ratio', '.5', '5e-1', True),
    (TOPIC, 'min.cleanable.dirty.ratio', '0.5', '0.5000001', False),
    (TOPIC, 'retention.ms', '1000', '+01000', True),
    (TOPIC, 'retention.ms', '9223372036854775807', '9223372036854775806', False),
    (TOPIC, 'cleanup.policy', 'compact,delete', 'delete , compact', True),
    (TOPIC, 'cleanup.policy', 'compact,delete', 'compact', False),
    (TOPIC, 'compression.type', 'zstd', 'zstd ', True),
    (TOPIC, 'leader.replication.throttled.replicas', '0:1,0:2', '0:2, 0:1', True),
    (TOPIC, 'of.a.plugin', 'false', 'False', False),
    (BROKER, 'leader.replication.throttled.rate', '100', '0100', True),
    (BROKER, 'listener.name.inner.max.connections', '100', '0100', True),
    (BROKER, 'ssl.cipher.suites', 'A,B', 'A, B', True),
    (BROKER, 'ssl.cipher.suites', 'A,B', 'B,A', False),
    (BROKER, 'ssl.keystore.location', '/a', '/A', False),
    (GROUP, 'consumer.session.timeout.ms', '45000', '045000', True)])
def test_only_a_plain_diff_shows_another_spelling(kind, name, before, after, is_equal):
    states = write_change(kind, name, before, after)
    assert name in kmeta('diff', *states, statuses=(1,)).stdout
    for words in ['--by-name'], ['-o', 'sh']:
        assert (name not in kmeta('diff', *words, *states, statuses=None, may_be_silent=True).stdout) == is_equal


def test_a_default_matches_in_any_spelling():
    write_change(TOPIC, 'cleanup.policy', 'delete, compact', None)
    kmeta('diff', '--by-name', 'log@3', 'log@4', statuses=(1,))
    kmeta('diff', '--by-name', '--default=cleanup.policy=compact,delete', 'log@3', 'log@4', may_be_silent=True)


def test_another_spelling_overrides_nothing():
    said = kmeta('image', '--problems', f'--config={SPELLINGS}/server.properties', f'{SPELLINGS}/node@44').stdout
    assert 'no problems' in said


def test_a_policy_that_also_deletes_retains_less():
    said = kmeta('image', '--problems', f'--config={POLICY}/server.properties', POLICY / 'node').stdout
    assert said.endswith('--problems=setting-overridden\n0 errors, 0 warnings, 1 note\n')
