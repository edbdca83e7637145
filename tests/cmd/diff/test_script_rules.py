# SPDX-License-Identifier: Apache-2.0
"""The smallest two states on which one rule of kmeta-diff -o sh protects a running cluster."""
import json
import os
import pty
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

import pytest
from alter_trials import id_of, write_cluster, write_tools
from kit import commands, made
from kit.batches import batch
from kit.made import quota

TOPIC, BROKER, GROUP = 2, 4, 32
ON_CLUSTER, LITERAL, READ, ALTER = 4, 3, 3, 7
DENY, ALLOW = 2, 3
YES = {'MAY_DELETE': 'yes'}


class Ran(NamedTuple):
    status: int
    said: str
    calls: str
    cluster: dict


@pytest.fixture(autouse=True)
def fake_tools(own_directory):
    write_tools()


def topic(name, partitions=1, replicas=(1,), uuid=None):
    uuid = uuid or id_of(name[:16])
    return [made.topic(name, uuid), *(made.partition(uuid, number, replicas, replicas, 0) for number in range(partitions))]


def of_t(name, value):
    return made.config(TOPIC, 't', name, value)


def rate_of(entity, rate=1):
    """`entity` has a name for each type, or None for its default."""
    return quota(json.dumps([*entity.items()]), rate)


def acl(name='t', permission=ALLOW, user='User:a', host='*'):
    return made.acl(f'{permission}{name}{host}{user}'.encode()[:16].ljust(16), TOPIC, name, LITERAL, user, host, READ, permission)


def listed(name='t', allows=True, user='User:a'):
    """Returns that ACL as fake_tools.py has it."""
    return [user, allows, 'Read', 'topic', name, False]


def script(before, after, *options):
    """Both states have the broker 1 and the topic t. Returns the lines that are not the same in every script."""
    for name, records in ('from.log', before), ('to.log', after):
        Path(name).write_bytes(batch([made.feature('metadata.version', 21), made.broker(1, False), *topic('t'), *records]))
    text = commands.kmeta('diff', '-q', '-o', 'sh', *options, 'from.log', 'to.log', text=False, statuses=None).stdout
    Path('undo.sh').write_bytes(text)
    return text.decode().split('print_judge')[0]


def run(settings=None, variables=None, stdin=subprocess.DEVNULL, **cluster):
    """Runs the last script on a new cluster."""
    write_cluster(settings or {}, **cluster)
    Path('calls').write_text('')
    done = subprocess.run(['sh', 'undo.sh'], stdin=stdin, text=True, capture_output=True, check=False,
                          env={**os.environ, 'PATH': f'.:{os.environ["PATH"]}', 'BOOTSTRAP': 'b:1', **(variables or {})})
    print(done.stdout, done.stderr)
    return Ran(done.returncode, done.stdout + done.stderr, Path('calls').read_text(),
               json.loads(Path('cluster.json').read_text()))


def is_done(ran):
    return ran.status == 0 and ran.calls


def is_left(ran, why, status=1):
    return ran.status == status and not ran.calls and why in ran.said


# ---- settings ----

# A change from the first value to the second keeps all records and promises.
UP, DOWN = ('2000000', '3000000'), ('3000000', '2000000')
KEEPS_MORE = {
    **dict.fromkeys(('retention.ms', 'retention.bytes', 'local.retention.ms', 'local.retention.bytes', 'delete.retention.ms',
                     'min.compaction.lag.ms', 'max.compaction.lag.ms', 'segment.ms', 'segment.bytes', 'segment.index.bytes',
                     'index.interval.bytes', 'min.insync.replicas', 'file.delete.delay.ms'), UP),
    **dict.fromkeys(('segment.jitter.ms', 'flush.messages', 'flush.ms', 'message.timestamp.before.max.ms',
                     'message.timestamp.difference.max.ms'), DOWN),
    'min.cleanable.dirty.ratio': ('0.25', '0.5'),
    'unclean.leader.election.enable': ('true', 'false'),
    'remote.log.delete.on.disable': ('true', 'false'),
}
NEVER_HARMLESS = {
    **dict.fromkeys(('internal.segment.bytes', 'remote.copy.lag.ms', 'remote.copy.lag.bytes'), UP),
    **dict.fromkeys(('remote.storage.enable', 'remote.log.copy.disable'), ('true', 'false')),
    'cleanup.policy': ('delete', 'compact'),
    'message.timestamp.type': ('CreateTime', 'LogAppendTime'),
    'message.format.version': ('2.8', '3.0'),
}
CLASSES = (commands.PROJECT / 'libkmeta/cluster/alter/classes.c').read_text()


def needs_consent(name, before, after, kind=TOPIC, resource='t'):
    # Without this, Kafka refuses to end tiered storage.
    beside = [of_t('remote.log.delete.on.disable', 'true')] * (name == 'remote.storage.enable')
    script(*([*beside, made.config(kind, resource, name, value)] for value in (before, after)))
    ran = run({(resource, name): before})
    assert is_done(ran) or is_left(ran, 'needs approval')
    return not is_done(ran)


@pytest.mark.parametrize('name', sorted({*re.findall(r'"([a-z.]+)", ORDER_', CLASSES), *KEEPS_MORE, *NEVER_HARMLESS}))
def test_a_setting_changes_without_consent_only_in_its_direction(name):
    less, more = {**KEEPS_MORE, **NEVER_HARMLESS}[name]
    assert needs_consent(name, more, less)
    assert needs_consent(name, less, more) == (name in NEVER_HARMLESS)


@pytest.mark.parametrize('name, values, is_risky', [
    ('num.io.threads', UP, False), ('log.cleaner.backoff.ms', UP, True), ('producer.id.expiration.ms', UP, True),
    ('follower.fetch.last.tiered.offset.enable', ('true', 'false'), True), ('max.connections.per.ip', UP, True),
    ('sasl.kerberos.min.time.before.relogin', UP, True)])
def test_a_class_without_a_direction_judges_both_alike(name, values, is_risky):
    assert needs_consent(name, *values, BROKER, '1') == needs_consent(name, *reversed(values), BROKER, '1') == is_risky


def test_an_inherited_value_is_harmless_only_in_the_direction_of_its_setting():
    for name, of_broker, own, harmless, harmful in (
            ('unclean.leader.election.enable', 'unclean.leader.election.enable', 'false', 'FALSE', 'true'),
            ('flush.ms', 'log.flush.interval.ms', '9', '8', '10'),
            ('retention.bytes', 'log.retention.bytes', '9', '-1', '8'),
            ('retention.bytes', 'log.retention.bytes', '-1', '-1', '9'),
            ('retention.ms', 'log.retention.minutes', '120000', '2', '1'),
            ('retention.ms', 'log.retention.hours', '7200000', '2', '1'),
            ('retention.ms', 'log.retention.ms', '9', '9', 'null'),
            ('cleanup.policy', 'log.cleanup.policy', 'compact,delete', 'compact, delete', 'delete'),
            ('remote.copy.lag.ms', 'log.remote.copy.lag.ms', '9', '9', '10')):
        script([of_t(name, own)], [])
        assert is_done(run({('t', name): own}, files={'1': {of_broker: harmless}})), name
        assert is_left(run({('t', name): own}, files={'1': {of_broker: harmful}}), 'needs approval'), name


def test_a_default_does_not_inherit_from_a_single_broker():
    name = 'log.retention.bytes'
    single = made.config(BROKER, '1', name, '99')
    script([made.config(BROKER, '', name, '9'), single], [single])
    assert is_left(run({('', name): '9', ('1', name): '99'}, files={'1': {name: '5'}}), 'needs approval')


def test_only_yes_is_consent():
    script([of_t('retention.ms', '9')], [of_t('retention.ms', '1')])
    for variables in {'MAY_DELETE': 'no'}, {'ALLOW': 'configs/topic/u'}, {'ALLOW': 'configs/topic/t/retention.ms/x'}:
        assert is_left(run({('t', 'retention.ms'): '9'}, variables), 'needs approval')
    assert is_done(run({('t', 'retention.ms'): '9'}, YES))


def test_a_secret_that_somebody_has_set_or_removed_stays():
    secret, key = made.config(BROKER, '', 'ssl.key.password', 'old'), ('', 'ssl.key.password')
    script([], [secret], '--show-secrets')
    assert is_left(run({key: 'newer'}, YES), 'has since been set to a hidden value')
    script([made.config(BROKER, '', 'ssl.key.password', 'new')], [secret], '--show-secrets')
    assert is_left(run({}, YES), 'has since been changed to unset')
    script([secret], [])
    assert 'does not show the change' in run({key: 'old'}, YES, ignores=['--delete-config']).said


def test_a_broker_that_does_not_answer_is_not_as_wanted():
    script([made.config(BROKER, '1', 'num.io.threads', '3')], [])
    assert run().status == 0
    assert is_left(run(files={}), 'cannot read the current value')


def test_a_broker_that_is_fenced_or_gone_gets_no_call():
    for broker, is_running in ([made.broker(2, False)], True), ([made.broker(2, True)], False), ([], False):
        said = script(broker, [made.broker(2, False), made.config(BROKER, '2', 'num.io.threads', '3')])
        assert ('run kafka-configs' in said) == is_running


def test_with_eligible_leaders_only_the_cluster_has_a_min_isr():
    elr, name = made.feature('eligible.leader.replicas.version', 1), 'min.insync.replicas'
    one, two = (made.config(BROKER, '', name, value) for value in '12')
    for after in [], [one, made.config(BROKER, '1', name, '2')]:
        assert 'run kafka-configs' not in script([elr, one], [elr, *after])
        assert 'run kafka-configs' in script([one], after)
    assert 'run kafka-configs' in script([elr, one], [elr, two])


def test_eligible_leaders_of_another_topic_hold_back_only_a_default():
    ids = {name: {'id': made.text_of(id_of(name)), 'partitions': 1, 'elr': elr} for name, elr in (('t', ''), ('u', '2'))}
    for kind, resource in (TOPIC, 't'), (BROKER, ''):
        script(*([made.config(kind, resource, 'min.insync.replicas', value)] for value in '12'))
        assert bool(run({(resource, 'min.insync.replicas'): '1'}, ids=ids).calls) == (kind == TOPIC)


def test_a_value_arrives_as_it_is():
    for value in 'a,b', '', '$(touch ran) `touch ran` \'"', ' a[b]\\é€', 'a\nb=c':
        script([], [made.config(BROKER, '', 'metric.reporters', value)])
        assert run({}, YES).cluster['brokers'][''] == {'metric.reporters': value}, value
    assert not Path('ran').exists()


def test_a_name_cannot_run_or_steer_the_terminal():
    name = '\'"\n$(touch ran)\x1b[2J'
    assert '\x1b' not in ''.join(line for line in script([], [acl(name)]).splitlines() if line.lstrip().startswith('#'))
    assert run().cluster['acls'] == [listed(name)]
    assert '\x1b' not in run({}, {'CHECK': 'yes'}).said and not Path('ran').exists()


def test_a_quota_or_a_group_that_somebody_has_changed_stays():
    for kind, name, record in (('users', 'producer_byte_rate', lambda _, value: rate_of({'user': 'a'}, int(value))),
                               ('groups', 'share.session.timeout.ms', lambda name, value: made.config(GROUP, 'a', name, value))):
        script([record(name, '1024')], [record(name, '2048')])
        ran = run(**{kind: {'a': {name: '1024'}}})
        assert ran.status == 0 and ran.cluster[kind] == {'a': {name: '2048'}}
        assert is_left(run(**{kind: {'a': {name: '4096'}}}), 'has since been changed to 4096')


def test_a_quota_is_set_for_its_whole_entity_or_not_at_all():
    said = script([], [rate_of({'client-id': 'c', 'user': None})])
    assert '--entity-type=users --entity-default --entity-type=clients --entity-name=c' in said
    assert shlex.split(re.search('settings_of.*', said)[0])[1:] == ['users+clients', "the default user-principal, client-id 'c'"]
    for entity in {'user': 'a', 'client-id': ''}, {'user': 'a', 'of-a-later-release': 'b'}:
        assert 'run kafka-configs' not in script([], [rate_of(entity)])


def test_the_quotas_of_users_are_read_beside_those_of_their_clients():
    both = rate_of({'user': 'a', 'client-id': 'c'})
    script([rate_of({'user': 'b'})], [both])
    said = run({}, {'CHECK': 'yes'}, users={'b': {'producer_byte_rate': '1'}}).said
    assert said.count('would be changed') == 2


def test_a_refused_setting_takes_no_harmless_one_with_it():
    script([], [of_t('max.message.bytes', '9'), of_t('retention.ms', '-1')])
    ran = run(refuses=['retention.ms'])
    assert ran.status == 2 and ran.cluster['topics'] == {'t': {'max.message.bytes': '9'}}


# ---- topics ----

def test_a_topic_is_created_with_its_settings_and_only_once():
    script([], [*topic('u', 2, (1, 2)), made.config(TOPIC, 'u', 'retention.ms', '5')])
    ran = run()
    assert ran.status == 0 and ran.cluster['topics']['u'] == {'retention.ms': '5'} and '--replication-factor=1' in ran.calls
    again = run({('u', 'retention.ms'): '9'}, YES, topics=('t', 'u'), ids=ran.cluster['ids'])
    assert is_left(again, 'a different topic with this name')


def test_a_topic_that_was_not_created_gets_no_settings():
    script([], [*topic('u', 2), made.config(TOPIC, 'u', 'leader.replication.throttled.replicas', ' 0:1')])
    assert run().cluster['topics']['u']
    assert is_left(run({}, YES, topics=('t', 'u')), 'a different topic with this name')
    assert is_left(run(refuses=['--create']), 'Kafka rejected', 2)


def test_a_namesake_gets_no_partitions():
    script(topic('u'), topic('u', 2))
    ran = run(topics=('t', 'u'))
    assert is_done(ran)
    assert is_left(run({}, YES, ids={**ran.cluster['ids'], 'u': {'id': 'other', 'partitions': 1}}),
                   'a different topic with this name')


def test_a_dot_in_the_name_of_a_topic_is_no_pattern():
    pattern = re.search("--topic='?([^ ']*)", script(topic('a.b'), topic('a.b', 2)))[1]
    assert re.fullmatch(pattern, 'a.b') and not re.fullmatch(pattern, 'a-b')


def test_a_new_topic_does_not_get_the_settings_of_a_namesake():
    deleted = [*topic('u', uuid=bytes(range(16))), made.config(TOPIC, 'u', 'retention.ms', '5')]
    assert 'retention.ms' not in script(topic('u'), deleted)
    assert re.search(r'(?m)^\tsetting .*retention\.ms', script(topic('u'), deleted, '--by-name'))


def test_the_topics_of_kafka_are_neither_created_nor_grown():
    for name in '__consumer_offsets', '__transaction_state', '__remote_log_metadata', '__of_a_user':
        for before in [], topic(name):
            assert ('run kafka-topics' in script(before, topic(name, 2))) == (name == '__of_a_user')


def test_a_secret_is_not_given_at_the_creation_of_a_topic():
    script([], [*topic('u'), made.config(TOPIC, 'u', 'plugin.password', 'sesame')], '--show-secrets')
    ran = run({}, YES)
    assert ran.cluster['topics']['u'] == {'plugin.password': 'sesame'} and 'sesame' not in ran.calls


# ---- ACLs ----

def test_acls_that_cannot_be_read_stay():
    for before, after in ([acl()], []), ([], [acl()]):
        script(before, after)
        assert is_left(run({}, YES, acls=[listed()], refuses=['--list']), 'cannot read the current value', 2)


def test_an_acl_of_a_namesake_needs_consent():
    for name in 'a', 'u':
        cluster = {'topics': ('t', name), 'acls': [listed(name)]}
        script([*topic(name), acl(name)], topic(name, uuid=bytes(range(16))))
        assert is_left(run(**cluster), f'also applies to topic {name}')
        assert is_done(run({}, YES, **cluster))
        script([*topic(name), acl(name)], topic(name))
        assert is_done(run(**cluster))


def test_an_acl_of_a_topic_that_kafka_has_made_needs_no_consent():
    script([], [acl('*')])
    assert is_done(run(topics=('t', '__consumer_offsets')))
    assert is_left(run(topics=('t', '__of_a_user')), 'also applies to topic __of_a_user')


def test_a_denial_goes_only_after_the_allowance_that_it_limits():
    script([acl(permission=DENY), acl('*', user='User:*')], [])
    acls = [listed(allows=False), listed('*', user='User:*')]
    assert run(acls=acls).cluster['acls'] == []
    assert listed(allows=False) in run(acls=acls, refuses=['--force --allow']).cluster['acls']


def test_an_acl_of_the_cluster_is_set_or_listed():
    for name, operation, is_set in ('kafka-cluster', ALTER, True), ('kafka-cluster', READ, False), ('other', ALTER, False):
        said = script([], [made.acl(id_of('acl'), ON_CLUSTER, name, LITERAL, 'User:a', '*', operation, ALLOW)])
        assert (' --cluster\n' in said) == is_set != ('kafka-acls does not accept' in said)


def test_an_acl_whose_name_the_tool_would_trim_is_left():
    for name in 't', ' t':
        assert ('run kafka-acls' in script([], [acl(name)])) == (name == 't')


def test_each_acl_keeps_its_host():
    lines = script([], [acl(host='10.0.0.1'), acl(user='User:b')]).splitlines()
    assert sorted(line.split()[3:5] for line in lines if 'run kafka-acls' in line) == [
        ['--allow-principal=User:a', '--allow-host=10.0.0.1'], ['--allow-principal=User:b', "--allow-host='*'"]]


# ---- the run ----

def test_every_call_has_the_login():
    script([], [*topic('u'), of_t('preallocate', 'true'), acl()])
    assert is_left(run(login='calls'), 'set CLIENT=FILE if it requires authentication', 2)
    assert is_left(run({}, {'CLIENT': 'missing'}), 'cannot read CLIENT', 2)
    assert is_done(run({}, {'CLIENT': 'undo.sh'}, login='undo.sh'))


def test_nothing_changes_if_a_tool_is_missing_or_awk_fails():
    script([], [of_t('preallocate', 'true'), acl()])
    Path('awk').symlink_to('/bin/false')
    assert is_left(run(), 'awk failed', 2)
    Path('kafka-acls').unlink()
    assert is_left(run(), 'kafka-acls is not on the PATH', 2)


def test_a_missing_tool_of_the_system_is_named():
    script([], [acl()])
    os.symlink(shutil.which('sh'), 'sh')
    assert is_left(run(variables={'PATH': '.'}), 'this script needs awk', 2)


def test_the_tools_do_not_take_the_ports_of_the_broker():
    script([], [acl()])
    Path('kafka-topics.sh').write_text('#!/bin/sh\necho "${JMX_PORT-}$KAFKA_OPTS" >seen\nexec kafka-topics "$@"\n')
    Path('kafka-topics.sh').chmod(0o755)
    assert is_done(run(variables={'JMX_PORT': '5555', 'KAFKA_OPTS': '-javaagent:/jmx_exporter.jar=9404:x -Dlogin=*'}))
    assert Path('seen').read_text() == '-Dlogin=*\n'


def test_a_terminal_is_asked_once_before_rights_widen():
    head = script([acl('u', DENY), acl('v')], [acl(), of_t('preallocate', 'true'), made.partition(id_of('t'), 1, [1], [1], 0)])
    assert (head.count('widens access:'), head.count('adds partitions:')) == (2, 1)
    before = [listed('u', False), listed('v')]
    for answer, acls, partitions in (b'no\n', before, 1), (b'\4', before, 1), (b'yes\n', [listed()], 2), (b'', [listed()], 2):
        keyboard, terminal = pty.openpty()
        os.write(keyboard, answer)
        ran = run(acls=before, stdin=terminal if answer else subprocess.DEVNULL)
        assert (ran.cluster['acls'], ran.cluster['ids']['t']['partitions']) == (acls, partitions)
        assert ran.cluster['topics'] == {'t': {'preallocate': 'true'}}
        assert ran.said.count('Type yes') == bool(answer) and 'add allow read for User:a' in ran.said
