"""The first step of the admission, which refuses the build or records its schema."""

from __future__ import annotations

import shlex
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Final

from meshrt.entities.admission import BuildRefused, Candidate, Round
from meshrt.entities.schemas.check import Check, Finding
from meshrt.entities.schemas.tasks import Rounds, Task
from meshrt.entities.store.sqlite import SqliteStore
from meshrt.entities.store.tables import SqlStore
from meshrt.node.wire.terms import RETIRED_FIELDS
from meshrt.schema.model import Schema
from meshrt.schema.registry import current_schema
from meshrt.system.settings import SCHEMA_CHECK, STORE

# The seconds between two log lines about a search.
_PROGRESS_INTERVAL: Final = 5.0

# The seconds after another build has been recorded first. They double with each further one.
_FIRST_DELAY: Final = 0.002
_MAX_DELAY: Final = 0.05


class SchemaStep:
    """The `admission.Step` that admits the running program's schema to `store`."""

    def __init__(self, store: SqlStore) -> None:
        self._store = store
        self._admitted: tuple[int, Schema] | None = None

    def __call__(self, candidate: Candidate) -> Round:
        return Rounds(self._run(candidate, current_schema()))

    def _run(self, candidate: Candidate, build: Schema) -> Task[None]:
        if build == Schema():
            # The program has only leases or clustered work, whose data the runtime defines.
            return
        # Another step may repeat the admission, which must not stop a member that already runs.
        if (candidate.member, build) == self._admitted:
            return
        only_warns = SCHEMA_CHECK.text() == "warn"
        yield from admit(self._store, build, candidate, only_warns=only_warns)
        self._admitted = candidate.member, build


def admit(store: SqlStore, build: Schema, candidate: Candidate, *, only_warns: bool) -> Task[None]:
    """Check `build`, and record it as the schema of `candidate`. Raises `BuildRefused`.

    With `only_warns`, the findings are logged instead.
    """
    check, delay = Check(store, build, _progress_logger(candidate.log)), _FIRST_DELAY
    while True:
        verdict = yield from check.run()
        for digest, reason in check.history.damaged.items():
            candidate.log(f"the recorded schema {digest} is ignored: {reason}")
        if verdict.findings and not only_warns:
            raise BuildRefused("\n".join(_refusal(store, candidate, verdict.findings)))
        if (yield from check.history.add(build, candidate.member, verdict.absent)):
            break
        yield delay
        delay = min(2 * delay, _MAX_DELAY)
    for finding in verdict.findings:
        candidate.log(f"this build starts despite a conflict with the store: {finding.text}")
    RETIRED_FIELDS.intersection_update(verdict.retired)
    RETIRED_FIELDS.update(verdict.retired)


def _progress_logger(log: Callable[[str], None]) -> Callable[[str, int], None]:
    logged_at = time.monotonic()

    def progress(type_: str, rows: int) -> None:
        nonlocal logged_at
        if time.monotonic() - logged_at >= _PROGRESS_INTERVAL:
            logged_at = time.monotonic()
            log(f"checking the stored data against this build: {rows} rows so far, now in {type_}")

    return progress


def _refusal(store: SqlStore, candidate: Candidate, findings: Sequence[Finding]) -> Iterator[str]:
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
