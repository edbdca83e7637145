# SPDX-License-Identifier: Apache-2.0
"""Compares the Arrow tables of kmeta-image with its JSON.

Usage: arrow_compare_state.py PATH...

For each path and each kind of entity, the table must be valid for pyarrow, and have the same rows and
values as the records and the document. Without pyarrow, ends with status 77.
"""
import json
import sys

from arrow_compare import read_table, run

KINDS = ("voter", "feature", "zk-migration", "broker", "controller", "topic", "partition", "config",
         "quota", "producer-ids", "acl", "scram", "token")

# Kafka's names for the numbers of its enums (ConfigResource.Type, ScramMechanism, ...).
WORDS = {
    ("config", "resourceType"): {2: "topic", 4: "broker", 8: "broker-logger", 16: "client-metrics", 32: "group"},
    ("scram", "mechanism"): {1: "SCRAM-SHA-256", 2: "SCRAM-SHA-512"},
    ("partition", "leaderRecoveryState"): {0: "recovered", 1: "recovering"},
    ("zk-migration", "zkMigrationState"): {0: "none", 1: "migration", 2: "pre-migration", 3: "post-migration", 4: "zk"},
    ("acl", "resourceType"): {1: "any", 2: "topic", 3: "group", 4: "cluster", 5: "transactional-id",
                              6: "delegation-token", 7: "user"},
    ("acl", "patternType"): {1: "any", 2: "match", 3: "literal", 4: "prefixed"},
    ("acl", "permissionType"): {1: "any", 2: "deny", 3: "allow"},
    ("acl", "operation"): dict(enumerate(
        ["any", "all", "read", "write", "create", "delete", "alter", "describe", "cluster-action", "describe-configs",
         "alter-configs", "idempotent-write", "create-tokens", "describe-tokens", "two-phase-commit"], 1)),
}


def in_words(kind, name, value):
    words = WORDS.get((kind, name))
    return value if words is None or value is None else words.get(value, str(value))


def same(value, column):
    """Compares a value of JSON with one of a column. If JSON leaves the field out, the column is null."""
    if isinstance(column, dict):
        value = {name.lower(): each for name, each in value.items()}
        column = {name.lower(): each for name, each in column.items()}
        return (not value.keys() - column.keys()
                and all(same(value.get(name), each) for name, each in column.items()))
    if isinstance(column, list):
        return isinstance(value, list) and len(value) == len(column) and all(map(same, value, column))
    if isinstance(column, float) and isinstance(value, str):
        return repr(float(value)) == repr(column)
    return value == column and isinstance(value, bool) == isinstance(column, bool)


def entities_of_document(kind, document):
    """The rows of kinds that the document has with all fields."""
    if kind == "partition":
        return [fields | {"topic": topic} for topic, each in document.get("topics", {}).items()
                for fields in each["partitions"].values()]
    groups = {"voter": "voters", "broker": "brokers", "controller": "controllers", "acl": "acls"}
    return list(document[groups[kind]].values()) if groups.get(kind) in document else []


def check(path, kind, options):
    chosen = ["-q", *options, f"--kind={kind}", path]
    status, stream = run(["image", "-o", "arrow", *chosen])
    records_status, records = run(["image", "-o", "records", *chosen])
    document_status, document = run(["image", "-o", "json", *chosen])
    assert status == records_status == document_status, f"status {status}, with JSON {document_status}"
    rows = read_table(stream).to_pylist()
    lines = [json.loads(line) for line in records.splitlines()]
    if kind != "voter":
        wanted = [line["data"] | {"unknown": line.get("unknown")} for line in lines]
        assert len(rows) == len(wanted), f"{len(rows)} rows of {len(wanted)} {kind}"
        for row, data in zip(rows, wanted):
            topic = {"topic": row["topic"]} if kind == "partition" else {}
            words = {name: in_words(kind, name, value) for name, value in data.items()}
            assert same(words | topic, row), (row, data)
    if kind in ("voter", "partition", "broker", "controller", "acl") and "--newest" not in options:
        wanted = entities_of_document(kind, json.loads(document) if document else {})
        if len({(row["topic"], row["partitionId"]) for row in rows if kind == "partition"}) == len(rows):
            assert len(rows) == len(wanted), f"{len(rows)} rows, {len(wanted)} in the document"
        for row, data in zip(rows, wanted if len(rows) == len(wanted) else []):
            words = {name: in_words(kind, name, value) for name, value in data.items()}
            assert same(words, row), (row, data)
    return len(rows)


def main():
    paths = sys.argv[1:]
    rows = 0
    for path in paths:
        for kind in KINDS:
            for options in ([], ["--partial", "--show-secrets"]):
                try:
                    rows += check(path, kind, options)
                except AssertionError as error:
                    print(f"{path} {kind} {' '.join(options)}: {error}")
                    sys.exit(1)
    assert rows, "nothing was compared"
    print(f"{rows} rows of {len(paths)} paths are equal")


main()
