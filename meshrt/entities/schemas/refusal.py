"""The message for a build that the check has refused."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Sequence

from meshrt.entities.admission import Candidate
from meshrt.entities.schemas.check import Finding
from meshrt.entities.store.sqlite import SqliteStore
from meshrt.entities.store.tables import SqlStore
from meshrt.system.settings import SCHEMA_CHECK, STORE


def refusal_lines(
    store: SqlStore, candidate: Candidate, findings: Sequence[Finding]
) -> Iterator[str]:
    """Yield the lines of the message for a refused build."""
    yield f"this build cannot start, because it conflicts with the data in {store.name}:"
    for finding in findings:
        yield f"  * {finding.text}"
        yield f"    help: {finding.difference.advice}"
    if types := sorted({finding.example[0] for finding in findings if finding.example}):
        yield "If the data of these types is no longer needed, delete it:"
    for type_ in map(shlex.quote, types):
        yield f"  meshc entities discard {type_} --status any"
        yield f"  meshc entities delete {type_} --all"
    if isinstance(store, SqliteStore) and not (candidate.node and STORE.is_set()):
        files = [store.path + suffix for suffix in ("", "-wal", "-shm")]
        yield "During development, you can start with an empty store. This deletes all of its data:"
        yield f"  {shlex.join(['rm', '-f', *files])}"
    yield f"In an emergency, {SCHEMA_CHECK}=warn starts the build anyway."
