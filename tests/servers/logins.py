# SPDX-License-Identifier: Apache-2.0
"""logins.py: further listeners, with TLS or a login."""
from kit.commands import run
from kit.hosts import port
from kit.sandbox import WORK

PASSWORD = 'of-this-test'
PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule'
SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule'
TRUST = {'ssl.truststore.type': 'PEM', 'ssl.truststore.location': WORK / 'certificate'}
# The port of such a listener lies so far above that of the controller.
ABOVE = {'LOGIN': 1000, 'TLS': 2000}


def address_of(node, listener='LOGIN'):
    return f'localhost:{port(node) + ABOVE[listener]}'


def add_listener(c, role, protocol, name='LOGIN'):
    for node in c.with_role(role):
        c.settings[node]['listeners'] += f',{name}://{address_of(node, name)}'
        c.settings[node]['listener.security.protocol.map'] += f',{name}:{protocol}'
        if role == 'controller':
            c.settings[node]['controller.listener.names'] += f',{name}'


def make_certificate():
    """Returns the settings of a server that has it and trusts it."""
    run('sh', '-ec', 'openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -days 2 -subj /CN=localhost '
                     '-addext subjectAltName=DNS:localhost; cat key certificate >both', cwd=WORK)
    return {'ssl.keystore.type': 'PEM', 'ssl.keystore.location': WORK / 'both', **TRUST}


def jaas(module, user, password=PASSWORD):
    return f'{module} required username="{user}" password="{password}";'


def plain_users(**passwords):
    users = ' '.join(f'user_{name}="{password}"' for name, password in passwords.items())
    return {'sasl.enabled.mechanisms': 'PLAIN', 'listener.name.login.plain.sasl.jaas.config': f'{PLAIN} required {users};'}


def scram_listener(user, name='login'):
    return {'sasl.enabled.mechanisms': 'SCRAM-SHA-512', f'listener.name.{name}.scram-sha-512.sasl.jaas.config': jaas(SCRAM, user)}


def add_scram(user):
    return f'--add-scram=SCRAM-SHA-512=[name={user},password={PASSWORD}]'


def scram_login(protocol, user, password=PASSWORD):
    return {'security.protocol': protocol, 'sasl.mechanism': 'SCRAM-SHA-512', 'sasl.jaas.config': jaas(SCRAM, user, password)}


def client_login(mechanism, user):
    """In the words of the client for Python."""
    return {'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': mechanism, 'sasl.username': user, 'sasl.password': PASSWORD}


def write_properties(name, settings):
    (WORK / name).write_text(''.join(f'{key}={value}\n' for key, value in settings.items() if value is not None))
    return WORK / name
