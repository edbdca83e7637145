#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""press_by_lot.py SEED BROWSER LOG...: presses random keys in each log, and prints those that caused a failure.

Each log is opened twice: with --print, where every key takes full effect, and in a terminal, where keys
arrive at any time and in pieces, and the size changes. There Esc and ^L must show a screen, and Q must quit.
"""
import fcntl
import os
import pty
import random
import select
import struct
import subprocess
import sys
import termios
import time

SECONDS = 30
KEYS = {'<Enter>': '\r', '<Tab>': '\t', '<S-Tab>': '\x1b[Z', '<Esc>': '\x1b', '<Up>': '\x1bOA', '<Down>': '\x1b[B',
        '<Left>': '\x1b[D', '<Right>': '\x1bOC', '<PageUp>': '\x1b[5~', '<PageDown>': '\x1b[6~', '<Home>': '\x1b[1~',
        '<End>': '\x1b[4~', '<Backspace>': '\x7f', '<Delete>': '\x1b[3~', '<F1>': '\x1bOP', '<C-d>': '\x04',
        '<C-u>': '\x15', '<C-l>': '\x0c', '<lt>': '<',
        # After q the terminal would turn it into a signal.
        '<C-c>': '\x1b'}
LETTERS = [*"ROTP!jkbgGhlzsdtEFvywWYXqnN&:/\\=[]{}()%mf'JKpoecrH>+-?0159", *KEYS]
PHRASES = ('G Gs Gt GE ma mb \'a Gd so sl sp sb <Enter>e <Enter><Tab><Tab>l G:partitions<Enter> G:topics<Enter> '
           ':brokers<Enter> :configs<Enter> :acls<Enter> :quotas<Enter> :features<Enter> :scram<Enter> :50%<Enter> '
           ':9<Enter> :@14:05<Enter> :topics/orders/3<Enter> :par<Tab><Tab><Enter> /none<Enter> \\e<Enter> '
           '/CORRUPT<Enter> /<Up><Enter> &type=PARTITION*<Enter> &topic=o*<Enter> &zz<Enter> &<Enter> +rf<Enter> '
           ':w&file<Enter> :session&save&./it<Enter> :session&load&./it<Enter> vjjj 999j !<Enter> Oj<Enter> Ojd').split()
SIZES = [(80, 24), (140, 40), (250, 60), (20, 4), (300, 9), (40, 100), (1, 1)]


def draw_keys(lot):
    drawn = [lot.choice(PHRASES if lot.random() < 0.4 else LETTERS) for _ in range(lot.randint(5, 40))]
    # A prompt for a file may be open, and the file must stay in the test's directory.
    drawn = [f'.{keys}' if keys.startswith('/') else keys for keys in drawn]
    return [keys.replace('&', ' ') if keys.startswith((':w', ':s')) else keys for keys in drawn]


def printed(browser, log, lot):
    keys = ''.join(draw_keys(lot))
    size = '%dx%d' % lot.choice(SIZES)
    run = subprocess.run([browser, '--print', f'--size={size}', f'--command={keys}', log], timeout=SECONDS,
                         capture_output=True, check=False)
    if run.returncode == 0 and not run.stderr:
        return ''
    return f'--size={size} --command={keys!r}: {run.returncode} {run.stderr.decode(errors="replace")}'


class Terminal:
    def __init__(self, command):
        self.seen = b''
        self.child, self.file = pty.fork()
        if not self.child:
            os.environ.update(TERM='xterm-256color', ESCDELAY='20', COLORFGBG='15;0')
            os.execv(command[0], command)

    def resize(self, width, height):
        fcntl.ioctl(self.file, termios.TIOCSWINSZ, struct.pack('HHHH', height, width, 0, 0))

    def read(self, seconds):
        """Reads until there is no output for some time. False: the browser has ended."""
        while select.select([self.file], [], [], seconds)[0]:
            try:
                self.seen += os.read(self.file, 1 << 16)
            except OSError:
                return False
        return True

    def send(self, keys):
        try:
            os.write(self.file, keys)
        except OSError:
            pass


def as_bytes(keys):
    for name, sent in KEYS.items():
        keys = keys.replace(name, sent)
    return keys.encode()


def in_terminal(browser, log, lot):
    terminal = Terminal([browser, log])
    done, lives, deadline = [], True, time.monotonic() + SECONDS
    while lives and b'help' not in terminal.seen and time.monotonic() < deadline:
        lives = terminal.read(0.02)
    for keys in draw_keys(lot):
        if lot.random() < 0.1:
            done.append('%dx%d ' % lot.choice(SIZES))
            terminal.resize(*map(int, done[-1].split('x')))
        sent, cut = as_bytes(keys), lot.choice([0, 0, 1])
        done.append(keys)
        terminal.send(sent[:cut])
        lives = lives and terminal.read(lot.choice([0, 0.002]))
        terminal.send(sent[cut:])
    # q may have ended the browser.
    terminal.resize(80, 24)
    terminal.send(b'\x1b')
    lives = lives and terminal.read(0.1)
    terminal.seen = b''
    terminal.send(b'\x0c')
    while lives and len(terminal.seen) < 200 and time.monotonic() < deadline:
        lives = terminal.read(0.02)
    drawn = not lives or len(terminal.seen) >= 200
    while lives and time.monotonic() < deadline:
        terminal.send(b'Q')
        lives = terminal.read(0.02)
    if lives:
        os.kill(terminal.child, 9)
    status = os.waitstatus_to_exitcode(os.waitpid(terminal.child, 0)[1])
    os.close(terminal.file)
    if status == 0 and drawn:
        return ''
    return f'in a terminal {"".join(done)!r}: {status} {terminal.seen[-2000:].decode(errors="replace")}'


def main():
    seed, browser, *logs = sys.argv[1:]
    harmed = 0
    for log in logs:
        for press in printed, in_terminal:
            harm = press(browser, log, random.Random(f'{seed} {log}'))
            harmed += bool(harm)
            if harm:
                print(f'{log} {harm}')
    print(f'{len(logs)} logs')
    sys.exit(harmed > 0)


main()
