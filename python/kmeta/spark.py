# SPDX-License-Identifier: Apache-2.0
"""The metadata logs of a fleet of clusters as tables of Apache Spark, 4.3 or later.

    import kmeta.spark

    kmeta.spark.ship(spark)
    changes = kmeta.spark.records(spark, 's3a://bucket/*/*/__cluster_metadata-0', type='PARTITION_CHANGE')
    changes.withColumn('day', F.to_date(F.timestamp_millis('timestamp'))).write.partitionBy('cluster', 'day').parquet(...)
    partitions = kmeta.spark.state(spark, 's3a://bucket/*/*/__cluster_metadata-0')
    partitions.where('leader = -1').groupBy('cluster', 'node', 'topic').count().show()
    kmeta.spark.findings(spark, 's3a://bucket/*/*/__cluster_metadata-0').where("severity = 'error'").show()

Executors read the files through Spark's own file systems, and decode them with the commands of kmeta: nothing is
exported, and only the names of files pass through the driver. A path names metadata directories, with Hadoop's wildcards;
a list of paths is possible too. The text that the wildcards match names a log: the last one gives its ``node``, those
before it its ``cluster``; a single wildcard gives the cluster. For another order, ``names`` is a function that returns
both for the path of a directory. ``file`` is the file or directory of a row. Each node has its own rows of a state.

A corrupt file or missing records fail a job of :func:`records` or :func:`state`, unless it passes :func:`cut_short`.
:func:`findings` returns their position and cause. Any other error always fails the task, such as a missing command or
library, lack of memory, or records from an unknown release.

Executors need pyarrow, and the commands, which :func:`ship` sends. They copy the files of a node to their own disk, since
only all of them show whether records are missing. A worker has one batch of whole files in memory: Spark
ends a batch at 64 MiB (``spark.sql.execution.arrow.maxBytesPerBatch``), but it has at least one file. If Spark does not
have that setting, set ``maxRecordsPerBatch`` in the same group to 1. Files above 1 GiB, which is more than Kafka's own
segments have, are read in pieces, and may have any size.
"""

import fnmatch
import functools
import itertools
import os
import re
import shutil
import tempfile
import urllib.parse
import zipfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from operator import itemgetter
from typing import Any

from kmeta import pipes
from kmeta.arrow import ArrowStream
from kmeta.errors import Finding, KmetaError
from kmeta.questions import Point, Range, Words, as_range, as_words

# The module can be imported without the extra. Spark evaluates the annotations of the functions that it runs.
lazy import pyarrow
lazy from pyspark import Accumulator, SparkFiles
lazy from pyspark.sql import DataFrame, SparkSession, functions
lazy from pyspark.sql.pandas.types import from_arrow_schema

Paths = str | Sequence[str]
Names = Callable[[str], tuple[str, str | None]]
Piece = bytes | memoryview

COMMANDS = ('kmeta-dump', 'kmeta-image', 'kmeta-verify')

_PACKED = r'(\.gz|\.zst|\.lz4)?'
_SEGMENT = re.compile(r'\d{20}\.log' + _PACKED)
_SNAPSHOT = re.compile(r'\d{20}-\d{10}\.checkpoint' + _PACKED)
# What Kafka reads on startup in the log directory above _METADATA.
_METADATA = '__cluster_metadata-0'
_BESIDE = '{meta.properties,bootstrap.checkpoint}'
_WILD = re.compile(r'[*?\[{]')
_PIECE = 1 << 20

# Findings that say nothing about the health of a log.
_TROUBLE = {'cannot-read', 'cannot-write', 'out-of-memory', 'bad-argument', 'stopped', 'unreadable', 'bad-codec'}
# Findings about an executor's copy of a directory.
_OF_COPY = {'disk-full', 'disk-nearly-full', 'other-owner', 'read-only', 'not-writable'}
_NEWER = {'unknown-record', 'unknown-version', 'later-version'}

# After corruption or a gap, the finding ends with the last point whose state is known, as kmeta(7) promises.
_LAST_POINT = re.compile(r'@\d+$')

# Spark reads a binary file as one value, of at most 2 GiB. Larger files are read as lines, which Spark does not change, with
# these two bytes as separator. A log has them about once in a kilobyte. They cannot overlap, so it does not matter where
# Spark begins to search for them.
_LARGE = 1 << 30
_SEPARATOR = '\n\0'


@dataclass(frozen=True)
class _Place:
    cluster: str
    node: str | None
    file: str
    size: int = 0
    is_large: bool = False
    directory: str = ''  # of the log that it belongs to


class _Union:
    """How Spark adds up what is cut short. A task that runs twice adds nothing."""

    def zero(self, _: dict[str, str]) -> dict[str, str]:
        return {}

    def addInPlace(self, known: dict[str, str], more: dict[str, str]) -> dict[str, str]:
        known.update(more)
        return known


def cut_short(spark: SparkSession) -> Accumulator[dict[str, str]]:
    """Returns an accumulator for :func:`records` and :func:`state`. With it, a job goes on after damage.

    The rows of a corrupt segment then end at the corruption, and a state is the last one that is known. After an action,
    the accumulator has each corrupt ``file`` and each directory that lacks records, with the cause.

        cut = kmeta.spark.cut_short(spark)
        kmeta.spark.state(spark, logs, cut_short=cut).write.parquet(...)
        print(len(cut.value), 'logs are corrupt or incomplete')
    """
    union: Any = _Union()
    return spark.sparkContext.accumulator({}, union)


def ship(spark: SparkSession, commands: str | None = None) -> None:
    """Sends the commands and this package to all executors, like ``spark.files`` and ``spark.submit.pyFiles``.

    ``commands`` is the directory of the commands; the default is those that the driver uses. Use the static build or
    the wheel, which need no libraries.
    """
    package = os.path.dirname(os.path.abspath(__file__))
    folder = tempfile.mkdtemp(prefix='kmeta-')
    files = [os.path.join(commands, command) if commands else pipes.find(command) for command in COMMANDS]
    # The commands of a wheel run the program beside them.
    program = os.path.join(os.path.dirname(files[0]), 'kmeta')
    for file in files + [program] * os.path.exists(program):
        # Spark would send a link under the name of its target.
        spark.sparkContext.addFile(shutil.copy(file, folder) if os.path.islink(file) else file)
    archive = os.path.join(folder, 'kmeta.zip')
    with zipfile.ZipFile(archive, 'w') as whole:
        for name in sorted(os.listdir(package)):
            if name.endswith('.py'):
                whole.write(os.path.join(package, name), f'kmeta/{name}')
    spark.sparkContext.addPyFile(archive)


def records(spark: SparkSession, path: Paths, *, type: Words | None = None, offset: Range | None = None,
            time: Range | None = None, epoch: Range | None = None, salvage: bool = False, show_secrets: bool = False,
            names: Names | None = None, cut_short: Accumulator[dict[str, str]] | None = None) -> DataFrame:
    """The records of all segments: ``cluster, node, file``, and the columns of kmeta-dump -o arrow.

    With a single ``type``, the fields of that type are columns; otherwise they are in ``data``, as JSON. ``offset``,
    ``time``, ``epoch`` and ``salvage`` are as in :func:`kmeta.records`; ``salvage`` also lets unknown records pass.
    """
    ranges = {'offset': offset, 'time': time, 'epoch': epoch}
    options = ['--quiet', '--utc'] + ([] if type is None else [f'--type={as_words(type)}'])
    options += [f'--{name}={as_range(value)}' for name, value in ranges.items() if value is not None]
    options += ['--salvage'] * salvage + ['--show-secrets'] * show_secrets
    schema = _schema('kmeta-dump', options)

    def decode(directory: str, place: _Place) -> Iterator[pyarrow.RecordBatch]:
        segments = sorted(filter(_SEGMENT.fullmatch, os.listdir(directory)))
        if segments:
            _look_for_gaps(directory, options, place, cut_short)
        for name in segments:
            segment = _Place(place.cluster, place.node, f'{place.file}/{name}')
            try:
                # The segment alone must not be taken for the whole log.
                with open(f'{directory}/{name}', 'rb') as file:
                    content = iter(functools.partial(file.read, _PIECE), b'')
                    yield from _rows(ArrowStream('kmeta-dump', options, ['-'], content), schema, segment)
            except KmetaError as error:
                _pass_damage(error, segment, cut_short, salvage)

    return _by_node(spark, path, names, decode, schema)


def state(spark: SparkSession, path: Paths, *, kind: str = 'partition', at: Point | None = None, show_secrets: bool = False,
          names: Names | None = None, cut_short: Accumulator[dict[str, str]] | None = None) -> DataFrame:
    """The entities of one kind in the state of each node: ``cluster, node, file``, and the columns of kmeta-image -o arrow.

    ``at`` is a point, as in :func:`kmeta.image`. The controllers of a cluster have the same state, so pass one directory of
    each cluster, or filter the rows. If a log has deleted the records up to ``at``, the task fails.
    """
    options = ['--quiet', '--utc', f'--kind={kind}'] + ['--show-secrets'] * show_secrets
    point = '' if at is None else f'@{at}'
    schema = _schema('kmeta-image', options, point)

    def is_fatal(finding: Finding) -> bool:
        return _is_too_early(finding) or (cut_short is None and finding.code in ('offset-gap', 'unusable-checkpoint'))

    def load(directory: str, place: _Place, until: str = point) -> Iterator[pyarrow.RecordBatch]:
        try:
            stream = ArrowStream('kmeta-image', options, [directory + until])
            for number, batch in enumerate(_rows(stream, schema, place)):
                # The command prints a partial, older or later state instead. With a limit, Spark would not wait for its status.
                if not number and any(map(is_fatal, map(Finding.from_line, stream.messages()))):
                    raise KmetaError('kmeta-image', pipes.TROUBLE, stream.messages())
                yield batch
        except KmetaError as error:
            _pass_damage(error, place, cut_short)
            known = _last_known_point(error)
            if known and known != until:
                yield from load(directory, place, known)

    return _by_node(spark, path, names, load, schema)


def findings(spark: SparkSession, path: Paths, *, names: Names | None = None) -> DataFrame:
    """The findings of kmeta-verify for each node, one per row: ``cluster, node, file, severity, code, position, offset, message``.

    Whether Kafka can start is checked too, with the ``meta.properties`` and ``bootstrap.checkpoint`` beside a directory
    named ``__cluster_metadata-0``. Ownership, free space and the partitions of topics are not, since only copies are read.
    """
    texts = ('cluster', 'node', 'file', 'severity', 'code')
    schema = pyarrow.schema([(name, pyarrow.string()) for name in texts]
                            + [('position', pyarrow.int64()), ('offset', pyarrow.int64()), ('message', pyarrow.string())])

    def judge(directory: str, place: _Place) -> Iterator[pyarrow.RecordBatch]:
        rows: list[dict[str, Any]] = []
        status = pipes.DIFFERENT
        try:
            rows.extend(pipes.lines('kmeta-verify', ['--output=json', '--skip=partitions'], [directory]))
        except KmetaError as error:
            status = error.status
            if status != pipes.TROUBLE or not rows:
                raise
        if not rows or 'summary' not in rows.pop():
            raise KmetaError('kmeta-verify', status, [f'{place.file}: kmeta-verify did not finish'])
        failures = [row['message'] for row in rows if _is_trouble(Finding(row['message'], code=row['code']))]
        if failures:
            raise KmetaError('kmeta-verify', status, [f'{place.file}: {failure}' for failure in failures])
        rows = [row for row in rows if row['code'] not in _OF_COPY]
        copy, original = os.path.dirname(directory), place.file.rsplit('/', 1)[0]
        for row in rows:
            row.update(cluster=place.cluster, node=place.node, file=(row.get('file') or directory).replace(copy, original),
                       message=row['message'].replace(copy, original))
        yield pyarrow.RecordBatch.from_pylist(rows, schema=schema)

    return _by_node(spark, path, names, judge, schema)


# ---- finding files ----

def _listed(spark: SparkSession, path: Paths) -> DataFrame:
    return spark.read.format('binaryFile').load([path] if isinstance(path, str) else list(path))


def _literal(file: str) -> str:
    return re.sub(r'([\\*?\[\]{}])', r'\\\1', file)


def _sizes(spark: SparkSession, path: Paths) -> dict[str, int]:
    """Spark has no row for an empty file, which may keep Kafka from starting."""
    listed = _listed(spark, path)
    sizes = {row.path: row.length for row in listed.select('path', 'length').collect()}
    return {**{re.sub('^([^/]*):///', r'\1:/', urllib.parse.unquote(file)): 0 for file in listed.inputFiles()}, **sizes}


def _find_beside(spark: SparkSession, path: Paths, places: dict[str, _Place]) -> dict[str, _Place]:
    """Hadoop finds these files without listing the partitions beside them."""
    context: Any = spark.sparkContext
    logs = {place.directory: place for place in places.values()}
    found = {}
    for pattern in [path] if isinstance(path, str) else path:
        glob = context._jvm.org.apache.hadoop.fs.Path(f'{pattern.rstrip("/").rpartition("/")[0] or "."}/{_BESIDE}')
        for status in glob.getFileSystem(context._jsc.hadoopConfiguration()).globStatus(glob) or ():
            file = status.getPath().toString()
            log = logs.get(f'{file.rsplit("/", 1)[0]}/{_METADATA}')
            if log:
                found[file] = _Place(log.cluster, log.node, file, status.getLen(), directory=log.directory)
    return found


def _files(spark: SparkSession, path: Paths, places: dict[str, _Place]) -> DataFrame:
    """The bytes of all files. Those of one file are consecutive, in the order of ``piece``."""
    beside = [_literal(place.file) for place in places.values() if not place.file.startswith(f'{place.directory}/')]
    files = _listed(spark, [*([path] if isinstance(path, str) else path), *beside]).where(f'length <= {_LARGE}')
    files = files.selectExpr('path', '0L AS start', '0L AS piece', 'content')
    empty = [(place.file, 0, 0, b'') for place in places.values() if not place.size]
    if empty:
        files = files.union(spark.createDataFrame(empty, files.schema))
    for place in places.values():
        if place.is_large:
            lines = spark.read.option('lineSep', _SEPARATOR).text(_literal(place.file))
            files = files.union(
                lines.select(functions.lit(place.file).alias('path'), functions.col('_metadata.file_block_start').alias('start'),
                             functions.monotonically_increasing_id().alias('piece'), functions.col('value').cast('binary').alias('content'))
                .coalesce(1).sortWithinPartitions('start', 'piece'))
    return files


def _find(spark: SparkSession, path: Paths, names: Names | None) -> dict[str, _Place]:
    """The paths of all files of the logs. Only the driver lists directories."""
    patterns = [path] if isinstance(path, str) else list(path)
    places = {}
    seen = set()
    for file, size in sorted(_sizes(spark, path).items()):
        directory = file.rsplit('/', 1)[0]
        # A file and its compressed copy have the same records.
        plain = re.sub(_PACKED + '$', '', file)
        if plain not in seen:
            seen.add(plain)
            cluster, node = names(directory) if names else _names(directory, patterns)
            places[file] = _Place(cluster, node, file, size, size > _LARGE, directory)
    if not any(kind.fullmatch(file.rsplit('/', 1)[1]) for file in places for kind in (_SEGMENT, _SNAPSHOT)):
        raise FileNotFoundError(f'no log at {path}: specify metadata directories, as in BUCKET/*/__cluster_metadata-0')
    return {**places, **_find_beside(spark, path, places)}


def _names(directory: str, patterns: Iterable[str]) -> tuple[str, str | None]:
    """The text that the wildcards match: the cluster and the node."""
    parts = directory.split('/')
    for pattern in patterns:
        globs = [part for part in pattern.split('/') if part]
        ends = parts[-len(globs):]
        # The path may begin with the name of the file system.
        if ':' in globs[0]:
            globs, ends = globs[1:], parts[-len(globs) + 1:]
        if len(ends) != len(globs) or not all(map(_fits, ends, globs)):
            continue
        stand_for = [end for end, glob in list(zip(ends, globs))[:-1] if _WILD.search(glob)]
        if len(stand_for) > 1:
            return '/'.join(stand_for[:-1]), stand_for[-1]
        if stand_for:
            return stand_for[0], None
    return (parts[-2] if len(parts) > 1 else directory), None


def _fits(name: str, glob: str) -> bool:
    """Ignores braces: Hadoop has already matched them."""
    return '{' in glob or fnmatch.fnmatchcase(name, glob.replace('[^', '[!'))


# ---- on executors ----

def _use_shipped() -> None:
    folder = SparkFiles.getRootDirectory()
    if os.path.exists(os.path.join(folder, COMMANDS[0])):
        os.environ['KMETA_BIN'] = folder


def _contents(batches: Iterator[pyarrow.RecordBatch], places: dict[str, _Place]) -> Iterator[tuple[str, Iterator[Piece]]]:
    """Yields each requested file with its bytes."""
    values = ((path.as_py(), memoryview(content.as_buffer()))
              for batch in batches for path, content in zip(batch.column('path'), batch.column('content')))
    for file, contents in itertools.groupby(values, itemgetter(0)):
        if file in places:
            pieces = (content for _, content in contents)
            yield file, (_lines(pieces, places[file]) if places[file].is_large else pieces)


def _lines(lines: Iterator[memoryview], place: _Place) -> Iterator[Piece]:
    """Joins the lines of a file. Only the file's size tells whether the last one had an end."""
    separator = _SEPARATOR.encode()
    size = -len(separator)
    for line in lines:
        if size >= 0:
            yield separator
        yield line
        size += len(separator) + len(line)
    if size + len(separator) == place.size:
        yield separator
    elif size != place.size:
        raise OSError(f'{place.file} has {place.size} bytes, and {size} came')


def _rows(stream: ArrowStream, schema: pyarrow.Schema, place: _Place) -> Iterator[pyarrow.RecordBatch]:
    """Yields the output of a command, with the columns of its place."""
    for batch in stream:
        where = [pyarrow.repeat(pyarrow.scalar(value, pyarrow.string()), batch.num_rows)
                 for value in (place.cluster, place.node, place.file)]
        values = [column.cast(field.type) for column, field in zip(batch.columns, list(schema)[3:])]
        yield pyarrow.RecordBatch.from_arrays(where + values, schema=schema)


def _is_too_early(finding: Finding) -> bool:
    """True for a point before the oldest snapshot. Corruption and gaps have the same code, but also a location."""
    return finding.code == 'missing-records' and finding.position is None and finding.offset is None


def _last_known_point(error: KmetaError) -> str | None:
    points = (_LAST_POINT.search(finding.message) for finding in error.findings if finding.code == 'missing-records')
    return next((point[0] for point in points if point), None)


def _is_trouble(finding: Finding) -> bool:
    if finding.code is None:
        return not finding.message.startswith('use --partial')  # the hint after a hole
    return finding.code in _TROUBLE or _is_too_early(finding)


def _pass_damage(error: KmetaError, place: _Place, cut: Accumulator[dict[str, str]] | None, salvage: bool = False) -> None:
    """Raises, unless the job has asked to go on after every cause of the error."""
    def passes(finding: Finding) -> bool:
        return salvage if finding.code in _NEWER else cut is not None and not _is_trouble(finding)

    if error.status != pipes.TROUBLE or not error.findings or not all(map(passes, error.findings)):
        raise KmetaError(error.command, error.status, [f'{place.file}: {error}'], error.findings) from None
    print(f'{place.file}: {error}')
    if cut is not None:
        cut.add({place.file: error.findings[0].message})


def _look_for_gaps(directory: str, options: list[str], place: _Place, cut: Accumulator[dict[str, str]] | None) -> None:
    """Reads a directory as one log. The corruption of a segment is left to the command that reads its rows."""
    try:
        list(pipes.lines('kmeta-dump', [*options, '--count', '--salvage'], [directory]))
    except KmetaError as error:
        found = [finding for finding in error.findings if finding.code == 'offset-gap' or _is_trouble(finding)]
        if found or error.status != pipes.TROUBLE:
            _pass_damage(KmetaError(error.command, error.status, [], found), place, cut)


def _by_node(spark: SparkSession, path: Paths, names: Names | None,
             ask: Callable[[str, _Place], Iterator[pyarrow.RecordBatch]], schema: pyarrow.Schema) -> DataFrame:
    """Copies the files of each directory to one executor, and runs the command there."""
    places = _find(spark, path, names)
    directories = len({place.directory for place in places.values()})

    def gather(batches: Iterator[pyarrow.RecordBatch]) -> Iterator[pyarrow.RecordBatch]:
        _use_shipped()
        for directory, files in itertools.groupby(_contents(batches, places), lambda each: places[each[0]].directory):
            parent, name = directory.rsplit('/', 1)
            with tempfile.TemporaryDirectory(prefix='kmeta-') as copy:
                os.mkdir(f'{copy}/{name}')
                for file, content in files:
                    with open(copy + file[len(parent):], 'wb') as target:
                        target.writelines(content)
                yield from ask(f'{copy}/{name}', _Place(places[file].cluster, places[file].node, directory))

    # A metadata directory and the files beside it have the same key.
    files = _files(spark, path, places).withColumn('directory', functions.regexp_replace('path', f'(/{_METADATA})?/[^/]*$', ''))
    together = files.repartition(directories, 'directory').sortWithinPartitions('directory', 'path', 'start', 'piece')
    return together.mapInArrow(gather, _for_spark(schema))


# ---- types ----

def _schema(command: str, options: list[str], point: str = '') -> pyarrow.Schema:
    """The columns of the table, from the output of the local command for empty input. Raises for a wrong argument."""
    stream = ArrowStream(command, options, ['-' + point])
    try:
        list(stream)
    except KmetaError as error:
        if any(finding.code in _TROUBLE for finding in error.findings):
            raise
    return pyarrow.schema([(name, pyarrow.string()) for name in ('cluster', 'node', 'file')]
                          + [(field.name, _signed(field.type)) for field in stream.schema])


def _signed(kind: Any) -> Any:
    """Spark has no unsigned numbers, so uses the next larger type."""
    larger = {pyarrow.uint8(): pyarrow.int16(), pyarrow.uint16(): pyarrow.int32(), pyarrow.uint32(): pyarrow.int64()}
    if pyarrow.types.is_list(kind):
        return pyarrow.list_(_signed(kind.value_type))
    if pyarrow.types.is_struct(kind):
        return pyarrow.struct([(field.name, _signed(field.type)) for field in kind])
    return larger.get(kind, kind)


def _for_spark(schema: pyarrow.Schema) -> Any:
    return from_arrow_schema(schema)
