# SPDX-License-Identifier: Apache-2.0
"""Compares kmeta fetch with Kafka's Admin client, with many client.properties and one real server.

Then it makes a backup with only the ACL that kmeta fetch asks for, and restores the cluster from it."""
import json
import os
import shlex
import shutil
import socket
from pathlib import Path

from choices import NEWEST
from kit.batches import METADATA, batches
from kit.client import broker_address
from kit.cluster import ALONE, AUTHORIZER, CLUSTER_ID, SNAPSHOT_BYTES, Cluster, controller_address
from kit.commands import environment, kmeta, run
from kit.java import java, run_tool
from kit.sandbox import WORK
from logins import PLAIN, add_listener, address_of, plain_users

OPEN, BROKER, TLS, LOGIN = controller_address(1), broker_address(1), address_of(1, 'TLS'), address_of(1)
SUBJECT = "/C=DE/DC=example/street=Weg 1/O=Müller, O'Neil/serialNumber=7/OU=a=b #1+UID=u/CN=backup/emailAddress=ops@example.com"

KEYS = r'''
exec 2>&1
issue() {  # NAME ISSUER SUBJECT EXTENSION [KEY]
    openssl req -utf8 -newkey ${5:-ec -pkeyopt ec_paramgen_curve:P-256} -nodes -keyout $1.key -subj "$3" -out request
    echo "$4" >extension
    if [ $1 = $2 ]; then by="-key $1.key"; else by="-CA $2.crt -CAkey $2.key"; fi
    openssl x509 -req -in request $by -days 2 -extfile extension -out $1.crt
    if [ $1 = $2 ]; then : >$1.chain; else cat $1.crt $2.chain >$1.chain; fi
    cat $1.key $1.chain >$1.pem
}
pack() { name=$1 out=$2; shift 2; openssl pkcs12 -export -in $name.pem -name $name -passout pass:secret -out $out "$@"; }
tool() { keytool -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -noprompt "$@"; }
add() { from=$1 to=$2 type=$3; shift 3; tool -importkeystore -srckeystore $from -srcstorepass secret \
    -destkeystore $to -deststoretype $type -deststorepass secret "$@"; }
trust() { to=$1 type=$2; shift 2; tool -importcert -file root.crt -keystore $to -storetype $type -storepass secret "$@"; }
ca=basicConstraints=critical,CA:TRUE leaf=basicConstraints=CA:FALSE
issue root root /CN=root $ca
issue foreign foreign /CN=foreign $ca
issue issuer root /CN=issuer $ca
issue server issuer /CN=server subjectAltName=DNS:localhost,DNS:kafka.test,IP:127.0.0.1
issue client issuer /CN=client $leaf rsa:2048
issue nobody issuer /CN=nobody $leaf rsa:2048
issue stranger foreign /CN=client $leaf
issue backup issuer "$SUBJECT" $leaf
for name in client nobody stranger backup; do pack $name $name.p12; done
pack client old.p12 -legacy
pack client rc4.p12 -legacy -certpbe PBE-SHA1-RC4-128 -keypbe PBE-SHA1-RC2-128
pack client nomac.p12 -nomac
pack client empty.p12 -passout pass:
openssl pkcs8 -topk8 -in client.key -v1 PBE-SHA1-3DES -passout pass:secret | cat - client.chain >sealed.pem
add client.p12 client.jks JKS
add client.p12 client.jceks JCEKS
add client.p12 keypass.jks JKS -srcalias client -destkeypass another
cp stranger.p12 two.p12; add client.p12 two.p12 PKCS12; add two.p12 two.jks JKS
cp client.jks first.jks; add nobody.p12 first.jks JKS -srcalias nobody -destalias o
cp client.jks second.jks; add nobody.p12 second.jks JKS -srcalias nobody -destalias p
cp client.jks curve.jks; add backup.p12 curve.jks JKS -srcalias backup -destalias o
trust trust.jks JKS
trust trust.jceks JCEKS
trust trust.p12 PKCS12
trust trust-old.p12 PKCS12 -J-Dkeystore.pkcs12.legacy
trust trust-open.p12 PKCS12 -J-Dkeystore.pkcs12.macAlgorithm=NONE -J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE
mkdir secrets; printf secret >secrets/word; echo secret >secrets/line; printf 'word=secret\numlaut=ä\n' >secrets/all
echo '127.0.0.1 localhost kafka.test kafka.test. kafka_1.test wrong.test' >hosts; mount --bind hosts /etc/hosts
'''


def store(role, file, password):
    kind = {'jks': 'JKS', 'jceks': 'JCEKS', 'p12': 'PKCS12'}.get(file.split('.')[-1], 'PEM')
    return (f'ssl.{role}.location={file}\nssl.{role}.type={kind}\n'
            + (f'ssl.{role}.password={password}\n' if kind != 'PEM' and password is not None else ''))


def tls(key='client.pem', trust='root.crt', password='secret', more='', at=TLS):
    return f'security.protocol=SSL\n{store("keystore", key, password)}{store("truststore", trust, password)}{more}\n', at


def login(password='secret', user='admin', flag='required', more=''):
    return ((f'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n{more}\n'
             f'sasl.jaas.config={PLAIN} {flag} username="{user}" password="{password}";\n'), LOGIN)


def provider(name, kind, parameter=''):
    return (f'config.providers={name}\n'
            f'config.providers.{name}.class=org.apache.kafka.common.config.provider.{kind}ConfigProvider\n'
            + (parameter and f'config.providers.{name}.param.{parameter}'))


def host(name):
    return TLS.replace('localhost', name)


def inline(file):
    return Path(file).read_text().strip().replace('\n', '\\n\\\n  ')


def configurations():
    """Those that must work, and those that must be refused."""
    secrets, any_name = os.path.abspath('secrets'), 'ssl.endpoint.identification.algorithm= '
    good = [
        *(tls(key) for key in ('client.pem', 'client.p12', 'client.jks', 'old.p12', 'rc4.p12', 'nomac.p12',
                               'two.p12', 'two.jks', 'first.jks')),
        *(tls(trust=trust) for trust in ('trust.jks', 'trust.jceks', 'trust.p12', 'trust-old.p12', 'trust-open.p12',
                                         'issuer.crt', 'server.crt')),
        *(tls(trust=trust, password=None) for trust in ('trust.jks', 'trust-open.p12')),
        tls('empty.p12', password=''), tls('keypass.jks', more='ssl.key.password=another'),
        tls('sealed.pem', more='ssl.key.password=secret'),
        tls('client.p12', more='ssl.keystore.type=JKS'),
        (('security.protocol=ssl\nssl.keystore.type=PEM\nssl.truststore.type=PEM\n'
          f'ssl.keystore.key={inline("client.key")}\nssl.keystore.certificate.chain={inline("client.chain")}\n'
          f'ssl.truststore.certificates={inline("root.crt")}\n'), TLS),
        *((text.replace('\n', end), at) for text, at in (tls('client.jks', 'trust.p12'), login()) for end in (' \n', '\t\r\n')),
        *(tls(at=at) for at in (f'SSL://{TLS}', host('127.0.0.1'), host('kafka.test'), host('kafka.test.'),
                                f'localhost:1, {TLS}', f'missing.test:1,{TLS}')),
        *(tls(at=host(name), more=any_name) for name in ('kafka_1.test', 'kafka.test.', 'wrong.test')),
        login(), login(flag='REQUIRED'), login(flag='required /* of the backup */'), login('s\\\\145cret'),
        login('x${y:z}${', 'dollar'), login('ä', 'umlaut'), login('\\u00e4', 'umlaut'),
        login('${file:secrets/all:word}', more=provider('file', 'File')),
        login('${f:secrets/all:umlaut}', 'umlaut', more=provider('f', 'File')),
        login(f'${{dir:{secrets}:word}}', more=provider('dir', 'Directory', f'allowed.paths={secrets}')),
        login('${strimzienv:WORD}', more=provider('strimzienv', 'EnvVar', 'allowlist.pattern=.*')),
        tls('client.jks', password='${dir:secrets:line}', more=provider('dir', 'Directory'))]
    bad = [
        tls(trust='foreign.crt'), tls(trust='client.crt'), tls(trust='client.jks'), tls(at=host('wrong.test')),
        *(tls(key) for key in ('stranger.pem', 'keypass.jks', 'sealed.pem', 'second.jks', 'curve.jks')),
        *(tls(key, password='wrong') for key in ('client.jks', 'client.p12', 'old.p12', 'nomac.p12')),
        *(tls(trust=trust, password='wrong') for trust in ('trust.jks', 'trust-old.p12')), tls(trust='trust.p12', password=None),
        login('wrong'), login('\xc3\xa4', 'umlaut'), login(flag='maybe'), login(more='path=C:\\users'),
        login('${file:secrets/all:word}'),
        login('${e:WORD}', more=provider('e', 'EnvVar', 'allowlist.pattern=W')),
        login(f'${{dir:{secrets}:word}}', more=provider('dir', 'Directory', f'allowed.paths={WORK / "the hosts"}'))]
    return good, bad


def fetch(configuration, *options, status=0, timeout=60):
    """Returns its messages."""
    shutil.rmtree('copy', ignore_errors=True)
    Path('client.properties').write_text(configuration[0], encoding='latin-1')
    return kmeta('fetch', '--command-config=client.properties', '--out=copy', configuration[1], *options,
                 may_be_silent=True, statuses=(status,),
                 timeout=timeout).stderr


def compare_clients():
    good, bad = configurations()
    for number, (text, _) in enumerate(good + bad):
        Path(f'{number}.client').write_text(text, encoding='latin-1')
    asked = ''.join(f'{number}.client {at}\n' for number, (_, at) in enumerate(good + bad))
    verdicts = run(*java(NEWEST), Path(__file__).with_name('Clients.java'), input=asked).stdout.splitlines()
    for configuration, verdict in zip(good + bad, verdicts, strict=True):
        print(verdict, configuration)
        fetch(configuration, status=0 if configuration in good else 2)
        assert (verdict == 'yes') == (configuration in good)
    assert 'JCEKS' in fetch(tls('client.jceks'), status=2)


def skip_bad_addresses():
    with socket.create_server(('localhost', 0)) as silent:
        address = f'localhost:{silent.getsockname()[1]}'
        assert address in fetch(('', f'1@{address},2@{BROKER},3@{OPEN}'), timeout=15)
    fetch(tls(at=f'{host("wrong.test")},{TLS}'))


def back_up(c):
    line = fetch(tls('backup.pem'), status=2).split('kafka-acls.sh ')[1]
    run_tool(NEWEST, 'acls', *shlex.split(line.replace('HOST:PORT', BROKER)))
    c.client.create('orders', partitions=40)
    c.await_snapshot(1)
    assert '--cluster-id' in fetch(tls('backup.pem'))
    assert next(batches(f'copy/{METADATA}')).offset == 1
    assert '--cluster-id' not in fetch(tls('backup.pem'), f'--cluster-id={CLUSTER_ID}')
    copied, stored = ([batch.data for batch in batches(log)] for log in (f'copy/{METADATA}', c.log(1)))
    assert copied == stored[1:len(copied) + 1]
    c.remove_bootstrap_snapshot(1)
    # The state is empty until the bootstrap transaction ends, near offset 9.
    for question in ('history', '-o', 'json', '{}', 'orders', 'features'), ('image', '-o', 'records', '{}@12'):
        assert len({kmeta(*(word.format(log) for word in question)).stdout for log in ('copy', c.directory(1))}) == 1
    kmeta('verify', 'copy')


def restore(c):
    c.kill([1])
    c.lose(1)
    cluster_id = json.loads(Path('copy/fetch.json').read_text())['clusterId']
    kmeta('recover', '--node-id=1', f'--cluster-id={cluster_id}', '--voters=static', f'--out={c.directory(1)}', 'copy',
          statuses=(1,))
    c.give_to_kafka(c.home)
    c.start([1])
    assert c.client.topics() == ['orders']
    fetch(tls('backup.pem'), f'--cluster-id={CLUSTER_ID}')


def test_clients(monkeypatch, request):
    monkeypatch.setenv('WORD', 'secret')
    run('sh', '-ec', KEYS, env=environment(SUBJECT=SUBJECT))
    request.addfinalizer(lambda: run('umount', '--lazy', '/etc/hosts'))
    c = Cluster(NEWEST, ALONE, {
        **AUTHORIZER, **plain_users(admin='secret', dollar='x${y:z}${', umlaut='\\u00e4'), SNAPSHOT_BYTES: 3000,
        'super.users': 'User:ANONYMOUS;User:CN=client;User:admin;User:dollar;User:umlaut', 'ssl.client.auth': 'required',
        'ssl.keystore.type': 'PEM', 'ssl.keystore.location': WORK / 'server.pem',
        'ssl.truststore.type': 'PEM', 'ssl.truststore.location': WORK / 'root.crt'})
    add_listener(c, 'controller', 'SSL', 'TLS')
    add_listener(c, 'controller', 'SASL_PLAINTEXT')
    c.begin()
    compare_clients()
    skip_bad_addresses()
    back_up(c)
    restore(c)
