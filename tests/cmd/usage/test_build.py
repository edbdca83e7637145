# SPDX-License-Identifier: Apache-2.0
"""test_build.py: the build refuses old compilers, and hardens what it makes as far as each target allows."""
import os
import platform
import shutil
from pathlib import Path

import pytest
from kit.commands import BIN, PROJECT, run

FLAGS = (BIN / 'flags').read_text().split()
PROGRAMS = [path for path in (*BIN.glob('kmeta'), *BIN.glob('kmeta-*'), *BIN.glob('*.so*')) if path.is_file()]
pytestmark = pytest.mark.skipif(platform.system() != 'Linux', reason='reads ELF files')
needs_clang = pytest.mark.skipif(not shutil.which('clang-22'), reason='needs clang-22')


def make(*words, path=None, **options):
    """Runs without the variables of an outer make."""
    return run(shutil.which('make'), '-s', '-C', PROJECT, f'OUT={Path.cwd()}/out', *words,
               env={'PATH': path or os.environ['PATH']}, **options)


def hardening(*variables):
    return set(make('show-HARDENING', 'show-HARDENED_LINK', *variables).stdout.split())


def fake_compiler(name, *macros):
    """A real preprocessor, which defines only these macros."""
    script = Path('bin', name).absolute()
    script.parent.mkdir(exist_ok=True)
    script.write_text(f'#!/bin/sh\nexec {shutil.which("cpp")} -undef {" ".join(f"-D{macro}" for macro in macros)} "$@"\n')
    script.chmod(0o755)
    return script


def test_every_program_binds_at_once_and_protects_its_stack():
    assert len(PROGRAMS) > 10
    for program in PROGRAMS:
        headers = run('readelf', '--wide', '--program-headers', '--dynamic', '--dyn-syms', program).stdout
        assert 'GNU_RELRO' in headers and 'BIND_NOW' in headers, program
        assert '__stack_chk_fail' in headers, program


def test_the_c_library_checks_sizes_unless_the_build_is_for_debugging():
    is_fortified = [flag for flag in FLAGS if flag.startswith('-O')][-1] != '-O0' and 'sanitize=' not in ' '.join(FLAGS)
    assert ('snprintf_chk' in run('nm', '--undefined-only', BIN / 'libkmeta.a').stdout) == is_fortified


@pytest.mark.skipif(platform.machine() != 'x86_64', reason='is for x86')
def test_the_code_is_marked_for_control_flow_protection():
    assert 'IBT, SHSTK' in run('readelf', '--notes', BIN / 'cmd/dump.o').stdout


@pytest.mark.parametrize('variable', ['CFLAGS=-O0', 'CFLAGS=-g', 'SANITIZE=1', 'SANITIZE=thread', 'CFLAGS=-O2 -fsanitize=address',
                                      'CPPFLAGS=-D_FORTIFY_SOURCE=2', 'CFLAGS=-O2 -Wp,-D_FORTIFY_SOURCE=2'])
def test_fortification_gives_way(variable):
    flags = hardening(variable)
    assert '-fstack-protector-strong' in flags and '-D_FORTIFY_SOURCE=3' not in flags


def test_the_flags_of_the_user_win():
    wanted = Path('out/libkmeta/core/base/finding.o').absolute()
    make(wanted)
    assert '_chk' in run('nm', wanted).stdout
    make(wanted, 'CFLAGS=-O2 -fno-stack-protector -U_FORTIFY_SOURCE')
    symbols = run('nm', wanted).stdout
    assert 'finding_set' in symbols and '_chk' not in symbols


@needs_clang
@pytest.mark.parametrize(('target', 'count'), [('x86_64-linux-gnu', 6), ('aarch64-linux-gnu', 5), ('arm64-apple-macos13', 3),
                                               ('wasm32-wasip1', 1)])
def test_each_target_takes_its_flags_without_a_warning(target, count):
    flags = hardening(f'CC=clang-22 --target={target}')
    assert len(flags) == count
    run('clang-22', f'--target={target}', '-Werror', '-O2', *(flag for flag in flags if not flag.startswith('-Wl')),
        '-c', '-x', 'c', '-o', 'empty.o', '/dev/null')


@pytest.mark.parametrize('macros', [['__GNUC__=15'], ['__GNUC__=16', '__clang__', '__clang_major__=21'], []])
def test_an_older_compiler_stops_the_build_with_one_line(macros):
    said = make(f'CC={fake_compiler("old", *macros)}', statuses=(2,)).stderr
    assert 'needs GCC 16 or Clang 22' in said and said.count('\n') == 1


def test_a_new_compiler_is_found_beside_an_old_one():
    for name in 'cc', 'gcc', 'gcc-16':
        fake_compiler(name, '__GNUC__=12')
    new = fake_compiler('clang-22', '__GNUC__=4', '__clang__', '__clang_major__=22')
    assert make('show-CC', path=f'{new.parent}:{os.environ["PATH"]}').stdout == 'clang-22\n'
