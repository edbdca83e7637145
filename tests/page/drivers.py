# SPDX-License-Identifier: Apache-2.0
"""drivers.py: opens the page in Firefox and WebKitGTK. Playwright drives only its own patched builds of these.

FIREFOX: the browser; default: firefox-esr or firefox in PATH.
"""
import contextlib
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess

from desk import PAGE, ZONE, Person
from kit.commands import wait_for

# Without these, Firefox contacts Mozilla's services.
OFFLINE = {'network.dns.disabled': True, 'network.trr.mode': 5, 'network.proxy.type': 0,
           'network.captive-portal-service.enabled': False, 'network.connectivity-service.enabled': False}
# What Marionette calls the commands of WebDriver.
MARIONETTE = {'url': 'Navigate', 'execute/sync': 'ExecuteScript', 'element': 'FindElement', 'click': 'ElementClick',
              'clear': 'ElementClear', 'value': 'ElementSendKeys'}
ENTER = '\ue007'


class Driven(Person):
    def __init__(self, send):
        self.send = send
        self.directory = None
        send('url', url=PAGE.as_uri())

    def find(self, selector):
        return next(iter(self.send('element', using='css selector', value=selector).values()))

    def evaluate(self, function, argument=None):
        return self.send('execute/sync', script=f'return ({function})(arguments[0])', args=[argument])

    def enter(self, words):
        self.send('clear', id=self.find('#words'))
        self.send('value', id=self.find('#words'), text=words + ENTER)

    def click(self, selector):
        self.send('click', id=self.find(selector))
        return self.shown()

    def drop(self, *paths):
        """WebDriver cannot drag files, so this chooses them."""
        self.directory = paths[0].parent
        self.evaluate("() => document.getElementById('result').removeAttribute('aria-busy')")
        self.send('value', id=self.find('#files'), text='\n'.join(map(str, paths)))
        return self.shown()


@contextlib.contextmanager
def started(home, *words):
    environment = {'PATH': os.environ['PATH'], 'HOME': home, 'TMPDIR': home, 'TZ': ZONE,
                   'DBUS_SESSION_BUS_ADDRESS': 'disabled:', 'DBUS_SYSTEM_BUS_ADDRESS': 'disabled:'}
    with subprocess.Popen(words, env=environment, stdin=subprocess.DEVNULL, start_new_session=True) as process:
        try:
            yield
        finally:
            os.killpg(process.pid, signal.SIGTERM)


@contextlib.contextmanager
def firefox(home):
    """Speaks Marionette, whose messages are JSON after their length and a colon."""
    def receive():
        size = b''
        while (byte := stream.read(1)).isdigit():
            size += byte
        return json.loads(stream.read(int(size)))

    def send(command, **parameters):
        message = json.dumps([0, 1, f'WebDriver:{MARIONETTE.get(command, command)}', parameters]).encode()
        connection.sendall(b'%d:%s' % (len(message), message))
        _, _, error, result = receive()
        assert not error, error
        return result.get('value')

    # Optimizing on the same thread makes the moment independent of the machine's load.
    preferences = {**OFFLINE, 'marionette.port': 0, 'javascript.options.ion.offthread_compilation': False}
    (home / 'user.js').write_text(''.join(f'user_pref("{name}", {json.dumps(value)});\n' for name, value in preferences.items()))
    program = os.environ.get('FIREFOX') or shutil.which('firefox-esr') or 'firefox'
    port = home / 'MarionetteActivePort'
    with started(home, program, '--headless', '--marionette', '--no-remote', '--profile', home):
        assert wait_for(lambda: port.exists() and port.read_text(), 150), 'Firefox did not start'
        with socket.create_connection(('127.0.0.1', int(port.read_text()))) as connection, connection.makefile('rb') as stream:
            receive()
            send('NewSession', timeouts={'script': 120_000})
            yield Driven(send)


@contextlib.contextmanager
def webkit(home):
    def post(path, **parameters):
        with contextlib.closing(http.client.HTTPConnection(*address)) as connection:
            connection.request('POST', f'/session{path}', json.dumps(parameters))
            response = connection.getresponse()
            value = json.load(response)['value']
        assert response.status == 200, value
        return value

    def send(command, **parameters):
        element = f'element/{parameters.pop("id")}/' if 'id' in parameters else ''
        return post(f'/{opened["sessionId"]}/{element}{command}', **parameters)

    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(address) == 0

    with socket.create_server(('127.0.0.1', 0)) as free:
        address = free.getsockname()
    with started(home, 'xvfb-run', '--auto-servernum', 'WebKitWebDriver', f'--port={address[1]}'):
        assert wait_for(listens, 150), 'WebKitWebDriver did not start'
        opened = post('', capabilities={'alwaysMatch': {'timeouts': {'script': 120_000}}})
        yield Driven(send)
