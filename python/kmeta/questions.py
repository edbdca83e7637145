# SPDX-License-Identifier: Apache-2.0
"""Questions about a log: one function for each command."""

import json
import os
from collections.abc import Callable, Iterable, Iterator
from dataclasses import asdict, dataclass, field, fields
from typing import Any, cast

from kmeta import arrow, pipes
from kmeta.errors import Finding, KmetaError

Path = str | os.PathLike[str]
Point = int | str
Words = int | str | Iterable[int | str]
Range = int | str | tuple[Point | None, Point | None]


@dataclass
class Record:
    """One record, as ``kmeta-dump -o json`` prints it."""

    offset: int
    timestamp: int
    """milliseconds since 1970"""
    epoch: int
    type: str
    """such as PARTITION_CHANGE_RECORD"""
    version: int
    data: dict[str, Any] | None = None
    """the fields, named and laid out as Kafka's own tools do; None where they could not be decoded"""
    batch: dict[str, Any] | None = None
    """the batch's header and position, if requested"""
    error: str | None = None
    """what is wrong with the record or its batch; only with salvage"""
    code: str | None = None
    """the code of that finding"""
    other: dict[str, Any] = field(default_factory=dict)
    """what later releases of kmeta may add"""


@dataclass
class Change:
    """A changed entity, or one that differs."""

    change: str
    """added, removed or changed"""
    entity: str
    """its kind, such as partition"""
    key: dict[str, Any]
    fields: dict[str, Any]
    """a value for each field, or the old and new value if it changed"""
    offset: int | None = None
    """of the record that changed it; None between two states"""
    timestamp: int | None = None
    """milliseconds since 1970"""
    epoch: int | None = None
    by: str | None = None
    """the type of that record"""
    other: dict[str, Any] = field(default_factory=dict)
    names: dict[str, Any] | None = None
    """those of ``fields`` that are codes, as words"""


@dataclass
class Report:
    """The findings of kmeta-verify."""

    findings: list[Finding]
    summary: dict[str, Any]

    @property
    def clean(self) -> bool:
        """True if there are neither errors nor warnings."""
        return not self.summary['errors'] and not self.summary['warnings']


class Stream[Item]:
    """An iterator over the output of a command, which runs until the iterator is closed."""

    def __init__(self, lines: Iterator[dict[str, Any]], make: Callable[[dict[str, Any]], Item],
                 table: Callable[[], Any] | None = None):
        self._lines = lines
        self._make = make
        self._table = table
        self._given = 0

    def __iter__(self) -> Stream[Item]:
        return self

    def __next__(self) -> Item:
        line = next(self._lines)
        self._given += 1
        return self._make(line)

    def __enter__(self) -> Stream[Item]:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends the command if it is still running."""
        close = getattr(self._lines, 'close', None)
        if close:
            close()

    def to_arrow(self) -> Any:
        """Returns the remaining rows as a ``pyarrow.Table``.

        For records, this is the output of ``kmeta-dump -o arrow``: with a single ``type``, that type's fields are the
        columns; otherwise they are in ``data``, as JSON. In other streams, objects and lists become JSON.
        """
        import pyarrow

        if self._table:
            self.close()
            return self._table().slice(self._given)
        rows = (item if isinstance(item, dict) else asdict(cast(Any, item)) for item in self)
        return pyarrow.Table.from_pylist([{name: _cell(value) for name, value in row.items() if name != 'other'} for row in rows])


def _cell(value: Any) -> Any:
    nested = isinstance(value, (dict, list))
    return json.dumps(value, separators=(',', ':')) if nested else value


def _maker[Item](kind: Callable[..., Item]) -> Callable[[dict[str, Any]], Item]:
    known = {each.name for each in fields(cast(Any, kind))} - {'other'}

    def make(line: dict[str, Any]) -> Item:
        other = {name: line.pop(name) for name in list(line) if name not in known}
        return kind(**line, other=other)

    return make


def _address(path: Path, at: Point | None = None) -> str:
    address = os.fspath(path)
    return address if at is None else f'{address}@{at}'


def as_words(value: Words) -> str:
    return str(value) if isinstance(value, (int, str)) else ','.join(map(str, value))


def as_range(value: Range) -> str:
    if not isinstance(value, tuple):
        return str(value)
    first, last = value
    return f'{"" if first is None else first}..{"" if last is None else last}'


def _lists(**wishes: Words | None) -> list[str]:
    return [f'--{name.replace("_", "-")}={as_words(value)}' for name, value in wishes.items() if value is not None]


def _choice(topic: Words | None, not_topic: Words | None, broker: Words | None, **points: Range | None) -> list[str]:
    """The filters that all commands share; see FILTERS in kmeta(1)."""
    return [*_lists(topic=topic, not_topic=not_topic, broker=broker),
            *(f'--{name}={as_range(value)}' for name, value in points.items() if value is not None)]


def records(path: Path, *, type: Words | None = None, offset: Range | None = None, time: Range | None = None,
            epoch: Range | None = None, topic: Words | None = None, partition: Words | None = None,
            broker: Words | None = None, limit: int | None = None, batch: bool = False, salvage: bool = False,
            show_secrets: bool = False, since: Point | None = None, until: Point | None = None,
            not_topic: Words | None = None, not_type: Words | None = None, grep: str | None = None,
            control: bool = False, where: str | None = None) -> Stream[Record]:
    """The records of a log or a snapshot, in order, as kmeta-dump reads them.

    ``type``, ``topic`` and ``broker`` take one or several names, with globs. ``offset``, ``time`` and ``epoch`` take a
    value, a text such as ``'100..200'`` or ``'-10m..'``, or a pair whose ends may be None; both ends are included. With
    ``salvage``, corrupt records are skipped, or have ``error``; :class:`KmetaError` is still raised at the end. ``where``
    compares fields, as in ``'isr<2 leader=-1'``.
    """
    options = ['--output=json', '--utc', *_lists(type=type, not_type=not_type, partition=partition, grep=grep, where=where)]
    options += _choice(topic, not_topic, broker, since=since, until=until, offset=offset, time=time, epoch=epoch)
    options += ['--control'] * control
    options += [f'--limit={limit}'] * (limit is not None) + ['--batch'] * batch + ['--salvage'] * salvage
    options += ['--show-secrets'] * show_secrets
    address = [_address(path)]
    without_batch = [option for option in options[1:] if option != '--batch']
    return Stream(pipes.lines('kmeta-dump', options, address), _maker(Record),
                  lambda: arrow.table('kmeta-dump', without_batch, address))


def image(path: Path, at: Point | None = None, *entities: str, show_secrets: bool = False,
          without: Words | None = None, until: Point | None = None, topic: Words | None = None,
          not_topic: Words | None = None, broker: Words | None = None) -> dict[str, Any]:
    """The state of the cluster, now or at an offset or time, as the document of ``kmeta-image -o json``.

    ``entities`` are paths: ``'topics/orders'``, ``'brokers'``. ``without`` predicts the state after brokers
    have left: ``3``, ``[3, 4]``, ``'rack:b'``, ``'directory:ID'``.
    """
    options = ['--output=json', '--utc'] + _lists(without=without) + ['--show-secrets'] * show_secrets
    options += _choice(topic, not_topic, broker, until=until)
    document, = pipes.lines('kmeta-image', options, [_address(path, at), *entities])
    return document


def state(path: Path, kind: str, at: Point | None = None, *entities: str, show_secrets: bool = False,
          without: Words | None = None, until: Point | None = None, topic: Words | None = None,
          not_topic: Words | None = None, broker: Words | None = None) -> Any:
    """The entities of one kind as a ``pyarrow.Table``, as ``kmeta-image -o arrow`` prints them: ``state(log, 'partition')``.

    Kinds are partition, topic, broker, controller, config, acl and so on. ``entities`` are paths: ``'topics/orders/*'``.
    """
    options = [f'--kind={kind}', '--utc'] + _lists(without=without) + ['--show-secrets'] * show_secrets
    options += _choice(topic, not_topic, broker, until=until)
    return arrow.table('kmeta-image', options, [_address(path, at), *entities])


def restart(path: Path, who: Words | None = None, *, min_isr: int | None = None) -> list[dict[str, Any]]:
    """Says whether a restart is safe now, as ``kmeta-image --restart -o json``: ``restart(log, 3)[0]['safe']``.

    There is one row for ``who``, or else one for each broker and rack. ``min_isr`` is that of server.properties.
    """
    options = ['--output=json', '--utc', *(_lists(restart=who) or ['--restart']), *_lists(min_isr=min_isr)]
    return list(pipes.lines('kmeta-image', options, [_address(path)]))


def _rows(options: list[str], config: Path | None, operands: list[str]) -> list[dict[str, Any]]:
    files = [] if config is None else [f'--config={os.fspath(config)}']
    document, = pipes.lines('kmeta-image', ['--output=json', *options, *files], operands)
    return list(document['rows'])


def configs(path: Path, *names: str | int, at: Point | None = None, config: Path | None = None,
            show_secrets: bool = False, until: Point | None = None, topic: Words | None = None,
            not_topic: Words | None = None, broker: Words | None = None) -> list[dict[str, Any]]:
    """Every topic or broker config with its source, as ``kmeta configs --all``: ``configs(log, 'orders')``.

    ``config`` is a server.properties, which may replace the defaults.
    """
    options = ['--all', *_choice(topic, not_topic, broker, until=until)] + ['--show-secrets'] * show_secrets
    return _rows(options, config, [_address(path, at), *map(str, names)])


def access(path: Path, *names: str, at: Point | None = None, config: Path | None = None,
           host: str | None = None, until: Point | None = None, topic: Words | None = None,
           not_topic: Words | None = None) -> list[dict[str, Any]]:
    """Who may do what, as ``kmeta access``: ``access(log, 'User:alice', 'orders', 'group/billing')``.

    Without ``config``, a server.properties, a warning names the assumed configs. If there is no ACL either, the
    call raises an error.
    """
    options = ['--access', *_lists(host=host), *_choice(topic, not_topic, None, until=until)]
    return _rows(options, config, [_address(path, at), *names])


def diff(a: Path, b: Path | None = None, *, only: Words | None = None, ignore: Words | None = None,
         by_name: bool = False, exclude: str | Iterable[str] = (), prefix: str | None = None,
         defaults: dict[str, str] | None = None, since: Point | None = None, until: Point | None = None,
         topic: Words | None = None, not_topic: Words | None = None, broker: Words | None = None) -> Stream[Change]:
    """Compares two states: ``diff('log@100', 'log@-10m')``, or ``diff('log', since=100)``.

    ``only`` takes kinds, ``ignore`` fields.
    ``by_name`` compares two clusters. It ignores the patterns in ``exclude``, a topic ``prefix``, and configs
    that have the value in ``defaults``.
    """
    options = ['--output=json', '--utc'] + _lists(only=only, ignore=ignore, prefix=prefix) + ['--by-name'] * by_name
    options += [f'--exclude={pattern}' for pattern in ([exclude] if isinstance(exclude, str) else exclude)]
    options += [f'--default={name}={value}' for name, value in (defaults or {}).items()]
    options += _choice(topic, not_topic, broker, since=since, until=until)
    return Stream(pipes.lines('kmeta-diff', options, [_address(side) for side in (a, b) if side is not None]), _maker(Change))


def summary(a: Path, b: Path | None = None, *, only: Words | None = None, by_name: bool = False,
            since: Point | None = None, until: Point | None = None, topic: Words | None = None,
            not_topic: Words | None = None, broker: Words | None = None) -> Stream[dict[str, Any]]:
    """Like diff(), but yields one entry per operation, with the keys in kmeta-diff(1), SUMMARY."""
    options = ['--output=json', '--utc', '--summary'] + _lists(only=only) + ['--by-name'] * by_name
    options += _choice(topic, not_topic, broker, since=since, until=until)
    return Stream(pipes.lines('kmeta-diff', options, [_address(side) for side in (a, b) if side is not None]), dict)


def history(path: Path, *entities: str, since: Point | None = None, until: Point | None = None,
            topic: Words | None = None, not_topic: Words | None = None, broker: Words | None = None,
            offset: Range | None = None, time: Range | None = None) -> Stream[Change]:
    """Yields every change of entities: ``history(log, 'orders', 'brokers/12')``."""
    options = ['--output=json', '--utc', *_choice(topic, not_topic, broker, since=since, until=until, offset=offset, time=time)]
    return Stream(pipes.lines('kmeta-history', options, [_address(path), *entities]), _maker(Change))


def report(*paths: Path, since: Point | None = None, until: Point | None = None, topic: Words | None = None,
           not_topic: Words | None = None, broker: Words | None = None, offset: Range | None = None,
           time: Range | None = None, only: Words | None = None, ignore: Words | None = None) -> Stream[dict[str, Any]]:
    """Yields one entry per cause or deliberate change, and the routine, with the keys in kmeta-report(1), SUMMARY."""
    options = ['--output=json', '--utc', '--summary', *_lists(only=only, ignore=ignore)]
    options += _choice(topic, not_topic, broker, since=since, until=until, offset=offset, time=time)
    lines = pipes.lines('kmeta-report', options, [_address(path) for path in paths])
    return Stream((line for line in lines if 'summary' not in line), dict)


def verify(*paths: Path, release: str | None = None) -> Report:
    """Checks logs, and compares nodes. Findings are in the report; only unreadable files raise."""
    options = ['--output=json'] + ([] if release is None else [f'--release={release}'])
    known = {each.name for each in fields(Finding)}
    report = Report([], {})
    try:
        for line in pipes.lines('kmeta-verify', options, [_address(path) for path in paths]):
            if 'summary' in line:
                report.summary = line['summary']
            else:
                report.findings.append(Finding(**{name: value for name, value in line.items() if name in known}))
    except KmetaError as error:
        raise KmetaError(error.command, error.status, [str(error)] if error.findings else [], report.findings) from None
    return report


def sql(query: str, *paths: Path, salvage: bool = False, without: Words | None = None) -> Stream[dict[str, Any]]:
    """The rows of a statement, as dictionaries: ``sql('SELECT topic FROM topics', log)``."""
    options = ['--output=json', '--utc'] + _lists(without=without) + ['--salvage'] * salvage
    # To the command, a single word is an address, and text with a blank is a query.
    return Stream(pipes.lines('kmeta-sql', options, [*map(_address, paths), f'{query} ']), dict)
