#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""clients.py [RELEASE]: holds kmeta-fetch against Kafka's Admin client, with many client.properties and one real server.

Then it makes a backup with only the ACL that kmeta-fetch asks for, and restores the cluster from it. Needs openssl 3.
"""
import glob
import json
import os
import pathlib
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import time

import kafka

HERE = os.path.dirname(os.path.abspath(__file__))
RELEASE = sys.argv[1] if len(sys.argv) > 1 else '4.3.1'
CLUSTER = 'a1B2c3D4e5F6g7H8i9J0kQ'
OPEN, BROKER, TLS, LOGIN = (f'localhost:{kafka.port(1) + more}' for more in (0, 5000, 1, 2))
PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule'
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
    return pathlib.Path(file).read_text().strip().replace('\n', '\\n\\\n  ')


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
        login(f'${{dir:{secrets}:word}}', more=provider('dir', 'Directory', f'allowed.paths={os.path.abspath("data")}'))]
    return good, bad


def kmeta(command, *arguments, check=True):
    done = subprocess.run([f'{kafka.COMMANDS}/kmeta-{command}', *arguments], capture_output=True, text=True,
                          check=False, timeout=60)
    assert not check or done.returncode == 0, done
    return done


def fetch(configuration, *options, check=True):
    shutil.rmtree('copy', ignore_errors=True)
    pathlib.Path('client.properties').write_text(configuration[0], encoding='latin-1')
    return kmeta('fetch', '--command-config=client.properties', '--out=copy', configuration[1], *options, check=check)


def tool(name, *arguments):
    return subprocess.run([*kafka.java('4.3.1'), '-Dfile.encoding=UTF-8', f'org.apache.kafka.tools.{name}', *arguments],
                          capture_output=True, text=True, check=True).stdout


def compare_clients():
    good, bad = configurations()
    for number, (text, _) in enumerate(good + bad):
        pathlib.Path(f'{number}.client').write_text(text, encoding='latin-1')
    asked = ''.join(f'{number}.client {at}\n' for number, (_, at) in enumerate(good + bad))
    verdicts = subprocess.run([*kafka.java('4.3.1'), f'{HERE}/Clients.java'], capture_output=True, text=True, check=True,
                              input=asked).stdout.splitlines()
    wrong = 0
    for configuration, verdict in zip(good + bad, verdicts, strict=True):
        done = fetch(configuration, check=False)
        if (verdict == 'yes', done.returncode) != ((True, 0) if configuration in good else (False, 2)):
            wrong += 1
            print(f'FAIL  {configuration}\n      Java: {verdict}\n      {done.stderr}')
    print(f'{len(good)} configurations to accept, {len(bad)} to refuse: {wrong} differ', flush=True)
    assert 'JCEKS is not supported' in fetch(tls('client.jceks'), check=False).stderr
    return wrong


def skip_bad_addresses():
    with socket.create_server(('localhost', 0)) as silent:
        began = time.monotonic()
        said = fetch(('', f'1@localhost:{silent.getsockname()[1]},2@{BROKER},3@{OPEN}')).stderr
        assert time.monotonic() - began < 15 and 'trying the next' in said and f'{BROKER} was skipped' in said, said
    fetch(tls(at=f'{host("wrong.test")},{TLS}'))
    print('ok    bad addresses are skipped', flush=True)


def back_up():
    line = fetch(tls('backup.pem'), check=False).stderr.split('kafka-acls.sh ')[1]
    tool('AclCommand', *shlex.split(line.replace('HOST:PORT', BROKER)))
    tool('TopicCommand', '--bootstrap-server', BROKER, '--create', '--topic', 'orders', '--partitions', '40')
    assert kafka.wait_for(lambda: any(int(os.path.basename(name)[:20]) for name in glob.glob('data/*-0/0*.checkpoint')), 60)
    said = fetch(tls('backup.pem')).stderr
    assert '--cluster-id' in said and 'begins at offset 1, ' in said, said
    assert '--cluster-id' not in fetch(tls('backup.pem'), f'--cluster-id={CLUSTER}').stderr
    copied = kafka.batches('copy')
    assert copied == kafka.batches('data')[1:len(copied) + 1]
    for question in (('history', '-o', 'json', '{}', 'orders', 'features'), ('image', '-o', 'records', '{}@9')):
        assert len({kmeta(*(word.format(log) for word in question)).stdout for log in ('copy', 'data')}) == 1, question
    kmeta('verify', 'copy')
    print('ok    the printed ACL allows a backup, which has the whole history', flush=True)


def restore():
    cluster = json.loads(pathlib.Path('copy/fetch.json').read_text())['clusterId']
    shutil.rmtree('data')
    kmeta('snapshot', '--node-id=1', f'--cluster-id={cluster}', '--voters=static', '--out=data', 'copy')


def start(server):
    server.start()
    kafka.wait_for(lambda: server.has_ended() or 'Kafka Server started' in server.said(), 300)
    assert 'Kafka Server started' in server.said(), server.said()[-3000:]


def main(home):
    os.chdir(home)
    os.environ.update(WORD='secret', SUBJECT=SUBJECT, LC_ALL='C.UTF-8')
    made = subprocess.run(['sh', '-ec', KEYS], capture_output=True, text=True, check=False)
    assert made.returncode == 0, made.stdout[-1000:]
    server = kafka.Server(RELEASE, home, f'{home}/data', 1, 'controller,broker', [1])
    with open(server.configuration, 'a', encoding='latin-1') as file:
        file.write(f'''listeners=CONTROLLER://{OPEN},PLAINTEXT://{BROKER},TLS://{TLS},LOGIN://{LOGIN}
            controller.listener.names=CONTROLLER,TLS,LOGIN
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,TLS:SSL,LOGIN:SASL_PLAINTEXT
            {store('keystore', 'server.pem', None)}{store('truststore', 'root.crt', None)}
            ssl.client.auth=required
            sasl.enabled.mechanisms=PLAIN
            listener.name.login.plain.sasl.jaas.config={PLAIN} required \
                user_admin="secret" user_dollar="x${{y:z}}${{" user_umlaut="ä";
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS;User:CN=client;User:admin;User:dollar;User:umlaut
            metadata.log.max.record.bytes.between.snapshots=3000
            ''')
    server.format(CLUSTER)
    try:
        start(server)
        wrong = compare_clients()
        skip_bad_addresses()
        back_up()
        server.kill()
        restore()
        start(server)
        assert tool('TopicCommand', '--bootstrap-server', BROKER, '--list').split() == ['orders']
        fetch(tls('backup.pem'), f'--cluster-id={CLUSTER}')
        print('ok    the restored cluster has its topic and its ACL')
    finally:
        server.kill()
    return wrong > 0


kafka.isolate()
with tempfile.TemporaryDirectory(prefix='kmeta-clients-') as folder:
    sys.exit(main(folder))
