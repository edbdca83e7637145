# SPDX-License-Identifier: Apache-2.0
"""Makes a wheel of the package in python/ that brings the commands.

usage: wheel_backend.py STATIC-TREE ARCHITECTURE DIRECTORY      (make wheel calls it)
       wheel_backend.py PAGE-BUILD any DIRECTORY                (make wheel-any)

pip calls build_wheel() instead, which compiles the commands for this machine.
"""

import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# A static program asks nothing of the C library, so these are the oldest tags that both architectures have.
STATIC_PLATFORMS = ('manylinux2014', 'manylinux_2_17', 'musllinux_1_1')

# A wheel cannot hold links.
LAUNCHER = """#!/bin/sh
self=$0
[ ! -L "$self" ] || self=$(readlink -f "$self")
exec "${self%/*}/kmeta" kmeta-NAME "$@"
"""


def run(*words: str | Path, folder: Path = ROOT) -> str:
    """Returns the output of a program. Shows it only if the program fails."""
    done = subprocess.run(words, cwd=folder, capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(done.stdout + done.stderr)
    return done.stdout.strip()


def unpacked_package(work: Path) -> Path:
    """Returns a directory with the files of the wheel without commands."""
    source = work / 'source'
    shutil.copytree(ROOT / 'python', source, ignore=shutil.ignore_patterns('build', '*.egg-info'))
    run(sys.executable, '-c', 'from setuptools.build_meta import build_wheel; build_wheel("dist")', folder=source)
    run(sys.executable, '-m', 'wheel', 'unpack', '--dest', work, next(source.glob('dist/*.whl')))
    return next(work.glob('kmeta-*'))


def add_commands(data: Path, commands: Path) -> None:
    scripts = data / 'scripts'
    scripts.mkdir(parents=True)
    shutil.copy(commands / 'kmeta', scripts)
    for link in commands.glob('kmeta-*'):
        launcher = scripts / link.name
        launcher.write_text(LAUNCHER.replace('NAME', link.name.removeprefix('kmeta-')))
        launcher.chmod(0o755)
    for page in ROOT.glob('man/*.[17]'):
        section = data / 'data/share/man' / f'man{page.suffix[1:]}'
        section.mkdir(parents=True, exist_ok=True)
        shutil.copy(page, section)
    shutil.copytree(ROOT / 'docs', data / 'data/share/doc/kmeta/docs')


def add_webassembly(files: Path, program: Path) -> None:
    """pip makes the commands from entry points, since Windows runs no script."""
    package = shutil.copytree(ROOT / 'python/kmeta_wasm', files / 'kmeta_wasm', ignore=shutil.ignore_patterns('__pycache__'))
    shutil.copyfile(program, package / 'kmeta.wasm')
    info = files / f'{files.name}.dist-info'
    names = sorted({'kmeta', *(page.stem for page in ROOT.glob('man/kmeta-*.1'))})
    (info / 'entry_points.txt').write_text('[console_scripts]\n' + ''.join(f'{name} = kmeta_wasm:main\n' for name in names))
    metadata = (info / 'METADATA').read_text()
    (info / 'METADATA').write_text(metadata.replace('Requires-Python:', 'Requires-Dist: wasmtime>=51\nRequires-Python:', 1))


def describe(info: Path, platforms: list[str], licences: list[Path]) -> None:
    tags = ''.join(f'Tag: py3-none-{platform}\n' for platform in platforms)
    is_pure = 'true' if platforms == ['any'] else 'false'
    (info / 'WHEEL').write_text(f'Wheel-Version: 1.0\nGenerator: kmeta\nRoot-Is-Purelib: {is_pure}\n{tags}')
    (info / 'licenses').mkdir(exist_ok=True)
    for licence in [ROOT / 'LICENSE', *licences]:
        shutil.copy(licence, info / 'licenses')


def pack(commands: Path, platforms: list[str], licences: list[Path], directory: str) -> str:
    """Writes the wheel to the directory, and returns its name."""
    with tempfile.TemporaryDirectory() as work:
        files = unpacked_package(Path(work))
        if platforms == ['any']:
            add_webassembly(files, commands / 'kmeta')
        else:
            add_commands(files / f'{files.name}.data', commands)
        describe(files / f'{files.name}.dist-info', platforms, licences)
        run(sys.executable, '-m', 'wheel', 'pack', '--dest-dir', work, files)
        wheel = next(Path(work).glob('*.whl'))
        shutil.copy(wheel, Path(directory, wheel.name))
        return wheel.name


def missing_packages() -> list[str]:
    # Without make, nothing can look for the compiler and the libraries.
    if not shutil.which('make'):
        return ['make']
    show = ('make', '-s', '--no-print-directory')
    compiler = [] if run(*show, 'show-COMPILER') else [run(*show, 'show-COMPILER_PACKAGE')]
    return list(dict.fromkeys(compiler + run(*show, 'show-MISSING').split()))


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: str | None = None) -> str:
    """The hook of PEP 517."""
    if missing := missing_packages():
        source = 'Homebrew' if sys.platform == 'darwin' else 'Debian'
        raise SystemExit(f'kmeta cannot build its commands: install {" ".join(missing)} (as {source} calls them), '
                         'or take the wheel of "make wheel", which needs nothing.')
    run('make', f'-j{os.process_cpu_count() or 1}', 'ONE=1', f'CFLAGS={os.environ.get("CFLAGS", "-O2")}', 'commands')
    return pack(ROOT / 'build/one', [re.sub(r'[-.]', '_', sysconfig.get_platform())], [], wheel_directory)


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    """The hook of PEP 517."""
    raise SystemExit('kmeta has no sdist: "make dist" packs the source, and pip installs that file.')


def main() -> None:
    if len(sys.argv) != 4:
        raise SystemExit(__doc__)
    tree, architecture, directory = sys.argv[1:]
    if architecture == 'any':
        name = pack(Path(tree), ['any'], [Path(tree, 'LICENSES')], directory)
    else:
        platforms = [f'{platform}_{architecture}' for platform in STATIC_PLATFORMS]
        name = pack(Path(tree, 'bin'), platforms, list(Path(tree, 'share/licenses').iterdir()), directory)
    print(Path(directory, name))


if __name__ == '__main__':
    main()
