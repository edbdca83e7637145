# SPDX-License-Identifier: Apache-2.0
"""fake_tools.py TOOL WORD...: kafka-topics, kafka-configs and kafka-acls for the cluster in cluster.json.

They print what those of Kafka 4.3 print. Each change adds its words to "calls", and the cluster after it to "history".
A call with one of the texts in "refuses" fails, and one with a text in "ignores" succeeds without an effect.
A cluster with a "login" refuses each call that does not name this file.

Importing json and re takes longer than all the rest, so calls that only describe do without them.
"""
import fcntl
import itertools
import sys

QUOTAS = {'users': 'user-principal', 'clients': 'client-id', 'ips': 'ip'}


def print_settings(settings, synonyms):
    for name, value in settings.items():
        is_secret = 'password' in name or name.startswith('plugin')
        print(f'  {name}={"null" if is_secret else value} sensitive={str(is_secret).lower()} synonyms={{{synonyms(name)}}}')


def describe_inherited(c):
    for broker, static in c['files'].items():
        sources = {'DYNAMIC_BROKER': c['brokers'].get(broker, {}), 'DYNAMIC_DEFAULT_BROKER': c['brokers'].get('', {}),
                   'STATIC_BROKER': static}
        print(f'All configs for broker {broker} are:')
        print_settings({name: value for own in reversed(sources.values()) for name, value in own.items()},
                       lambda name, sources=sources: ', '.join(f'{source}_CONFIG:{name}={own[name]}'
                                                               for source, own in sources.items() if name in own))


def describe_settings(c, kind):
    for resource, own in {**dict.fromkeys(c['files'] if kind == 'brokers' else (), {}), **c.get(kind, {})}.items():
        if kind in QUOTAS:
            print(f"Quota configs for {QUOTAS[kind]} '{resource}' are", ', '.join(f'{k}={float(v)}' for k, v in own.items()))
            continue
        print(f'Dynamic configs for {kind[:-1]} {resource} are:' if resource else
              'Default configs for brokers in the cluster are:')
        print_settings(own, lambda name: '')


def kafka_configs(c, words):
    kind = words['--entity-type'][0]
    if '--describe' in words:
        return describe_inherited(c) if '--all' in words else describe_settings(c, '+'.join(words['--entity-type']))
    import re
    own = c.setdefault(kind, {}).setdefault(''.join(words.get('--entity-name', '')), {})
    pairs = [re.sub(r'[][]', '', pair) for pair in re.split(r',(?![^[]*])', ''.join(words.get('--add-config', '')))]
    for path in words.get('--add-config-file', ()):
        with open(path, encoding='ascii') as file:
            pairs = [re.sub('= *', '=', line, count=1).encode().decode('unicode_escape') for line in file.read().split('\n')]
    own.update(pair.split('=', 1) for pair in pairs if pair)
    for name in filter(None, ''.join(words.get('--delete-config', '')).split(',')):
        del own[name]


def kafka_topics(c, words):
    if '--describe' in words:
        for name, topic in c['ids'].items():
            print(f'Topic: {name}\tTopicId: {topic["id"]}\t'
                  f'PartitionCount: {topic["partitions"]}\tReplicationFactor: 1\tConfigs: ')
            print(f'\tTopic: {name}\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: {topic.get("elr", "")}\tLastKnownElr: ')
        return
    name = words['--topic'][0].replace('[.]', '.')
    assert (name in c['ids']) != ('--create' in words)
    c['ids'].setdefault(name, {'id': 'another'})['partitions'] = int(words['--partitions'][0])
    c['topics'].setdefault(name, {}).update(pair.split('=', 1) for pair in words.get('--config', ()))


def kafka_acls(c, words):
    if '--list' in words:
        for user, allows, operation, kind, name, is_prefixed in c['acls']:
            print(f'Current ACLs for resource `ResourcePattern(resourceType={kind.upper()}, name={name}, '
                  f'patternType={"PREFIXED" if is_prefixed else "LITERAL"})`: \n \t(principal={user}, host=*, '
                  f'operation={operation.upper()}, permissionType={"ALLOW" if allows else "DENY"}) \n')
        return
    named = {(user, way == 'allow', operation, kind, name, words['--resource-pattern-type'] == ['prefixed'])
             for way, kind in itertools.product(('allow', 'deny'), ('topic', 'group'))
             for user, operation, name in itertools.product(words.get(f'--{way}-principal', ()), words['--operation'],
                                                            words.get(f'--{kind}', ()))}
    acls = set(map(tuple, c['acls']))
    c['acls'] = sorted(acls | named if '--add' in words else acls - named)


def main(tool, *arguments):
    with open('cluster.json', encoding='utf-8') as file:
        c = eval(file.read(), {'true': True, 'false': False, 'null': None})
    words, call = {}, ' '.join((tool, *arguments))
    for word, following in zip(arguments, arguments[1:]):
        words.setdefault(word.partition('=')[0], []).append(following if word == '--config' else word.partition('=')[2])
    if any(text in call for text in c.get('refuses', ())) or ('login' in c and f'--command-config {c["login"]}' not in call):
        sys.exit('refused')
    if any(text in call for text in c.get('ignores', ())):
        return
    {'kafka-configs': kafka_configs, 'kafka-topics': kafka_topics, 'kafka-acls': kafka_acls}[tool](c, words)
    if not {'--describe', '--list'} & set(words):
        import json
        for path, mode, text in ('cluster.json', 'w', json.dumps(c)), ('history', 'a', json.dumps(c)), ('calls', 'a', call):
            with open(path, mode, encoding='utf-8') as file:
                print(text, file=file)


with open('cluster.json', encoding='utf-8') as lock:
    fcntl.flock(lock, fcntl.LOCK_EX)
    main(*sys.argv[1:])
