# SPDX-License-Identifier: Apache-2.0
"""kafka.py: runs one server of any release on a log directory, in a network namespace of the test's own."""
import glob
import os
import struct
import subprocess
import sys
import time

ORACLE = os.environ['ORACLE']
COMMANDS = os.environ['KMETA_BIN']
TESTDATA = os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', '..', 'testdata')
METADATA = '__cluster_metadata-0'


def isolate():
    """Runs the script again with a network and mounts of its own, so that servers reach only each other."""
    if 'KMETA_ISOLATED' not in os.environ:
        os.execvpe('unshare', ['unshare', '--net', '--mount', sys.executable, *sys.argv],
                   {**os.environ, 'KMETA_ISOLATED': '1'})
    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)


def java(release):
    jars = sorted(jar for jar in glob.glob(f'{ORACLE}/kafka-{release}/libs/*.jar') if 'slf4j-nop' not in jar)
    if not jars:
        sys.exit(f'{ORACLE} lacks the jars of Kafka {release}: run install.sh {release} in a copy of the oracle, '
                 'and name it by ORACLE=DIRECTORY')
    return ['java', '-Xmx400m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData',
            '-cp', ':'.join([f'{ORACLE}/slf4j-simple.jar', *jars])]


def tool_classes(release):
    """The tools that the script of kmeta-diff calls."""
    moved = 'org.apache.kafka.tools'
    return {'kafka-configs': f'{moved if release >= "4.4" else "kafka.admin"}.ConfigCommand',
            'kafka-acls': f'{moved if release >= "4" else "kafka.admin"}.AclCommand',
            'kafka-topics': f'{moved}.TopicCommand', 'kafka-cluster': f'{moved}.ClusterTool'}


def wait_for(condition, seconds):
    end = time.monotonic() + seconds
    while not (result := condition()) and time.monotonic() < end:
        time.sleep(0.2)
    return result


def batches(directory):
    """Returns the bytes of each batch in the segments of a log directory."""
    found = []
    for path in sorted(glob.glob(f'{directory}/{METADATA}/*.log')):
        with open(path, 'rb') as file:
            while len(head := file.read(12)) == 12:
                found.append(head + file.read(struct.unpack('>8xi', head)[0]))
    return found


def port(node):
    return 22092 + node


def administer(broker, script):
    said = subprocess.run([*java('4.3.1'), f'{ORACLE}/cluster/Work.java', f'localhost:{port(broker) + 5000}'],
                          input=script, capture_output=True, text=True, check=True).stdout
    assert 'FAIL' not in said, said


class Server:
    """`voters` are node ids; `dynamic` uses them only to find the quorum. Files of the server go to `home`."""

    def __init__(self, release, home, directory, node, roles, voters, dynamic=False):
        self.release, self.process, self.wrapper = release, None, ()
        self.configuration, self.output = f'{home}/{node}.properties', f'{home}/{node}.out'
        listeners = {'controller': f'CONTROLLER://localhost:{port(node)}',
                     'broker': f'PLAINTEXT://localhost:{port(node) + 5000}'}
        settings = {
            'process.roles': roles, 'node.id': node, 'log.dirs': directory,
            'listeners': ','.join(listeners[role] for role in roles.split(',')),
            'controller.listener.names': 'CONTROLLER', 'log.cleaner.dedupe.buffer.size': 8 << 20,
            'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
            'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': 500,
            'delegation.token.secret.key': 'of-this-test',
            'controller.quorum.bootstrap.servers' if dynamic else 'controller.quorum.voters':
                ','.join(('' if dynamic else f'{voter}@') + f'localhost:{port(voter)}' for voter in voters)}
        with open(self.configuration, 'w', encoding='utf-8') as file:
            file.writelines(f'{key}={value}\n' for key, value in settings.items())

    def format(self, cluster, *options):
        subprocess.run([*java(self.release), 'kafka.tools.StorageTool', 'format', '--cluster-id', cluster,
                        '--config', self.configuration, *options], check=True, capture_output=True)

    def start(self, user=None):
        with open(self.output, 'w', encoding='utf-8') as output:
            self.process = subprocess.Popen([*self.wrapper, *java(self.release), 'kafka.Kafka', self.configuration],
                                            stdout=output, stderr=output, cwd=os.path.dirname(self.output),
                                            user=user, group=user, extra_groups=[] if user else None)
        return self

    def said(self):
        with open(self.output, encoding='utf-8', errors='replace') as file:
            return file.read()

    def has_ended(self):
        return self.process.poll() is not None

    def kill(self):
        self.process.kill()
        self.process.wait()
