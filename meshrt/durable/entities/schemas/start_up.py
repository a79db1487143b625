"""The check at start-up, which refuses the build or records its schema.

A refused Mesh program prints the message and exits with status 1, and the launcher does not restart
it. A Python host or the REPL logs the message, fails each call with `Refused`, and repeats the
check at the next call.

With `MESH_SCHEMA_CHECK=warn`, the build continues, and its record has the mark `forced` until it
passes a check. Such a record refutes no rename, and does not defend a default that was in conflict.
The next start is therefore refused again, and the earlier build can return.

The check puts the keys of removed fields whose names were used again into `RETIRED_FIELDS`, so that
the decoder keeps them as unknown fields.

A node is checked like a new one when it joins again after an eviction, and when `meshc repl` loads
a changed module into it. It stops if another build has since written data that it cannot read. A
build is also refused if the database reports damage in the rows that the check must search.
"""

import time
from collections.abc import Callable, Sequence
from typing import Final

from meshrt.cluster.terms.codec import RETIRED_FIELDS
from meshrt.durable.entities.admission import BuildRefused, Candidate
from meshrt.durable.entities.schemas.code_check import BEFORE_SEARCH, CodeCheck
from meshrt.durable.entities.schemas.records import History
from meshrt.durable.entities.schemas.tasks import Task, complete
from meshrt.durable.schema.evidence import Evidence
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.tables import SqlStore
lazy from meshrt.durable.entities.schemas.check import Check, Finding, start_check, taken_view_names
lazy from meshrt.durable.entities.schemas.refusal import refusal_lines
lazy from meshrt.durable.entities.schemas.unhosted import abandoned_types

# The seconds between two log lines about a search.
_PROGRESS_INTERVAL: Final = 5.0

# The seconds after another build has been recorded first. They double with each further one.
_FIRST_DELAY: Final = 0.002
_MAX_DELAY: Final = 0.05


def admit(
    store: SqlStore,
    build: Schema,
    candidate: Candidate,
    *,
    only_warns: bool,
    code_checks: Sequence[CodeCheck] = (),
) -> Task[None]:
    """Check `build`, and record it as the schema of `candidate`. Raises `BuildRefused`.

    With `only_warns`, the findings are logged instead.
    """
    history = History(store)
    digest = build.digest
    history.schemas[digest] = build
    yield from history.read()
    # With only the build's own record, there is nothing to compare.
    is_alone = [entry.digest for entry in history.entries] == [digest]
    is_settled = is_alone and not history.records()[0].is_forced

    def record(absent: dict[str, set[Evidence]]) -> Task[bool]:
        for check in code_checks:
            marks = yield from check.run(history.marks, only_warns=only_warns)
            absent.setdefault(digest, set()).update(marks)
        return (yield from history.add(build, candidate.member, absent))

    if is_settled:
        RETIRED_FIELDS.clear()
    if not (is_settled and (yield from record({}))):
        for add_sources in BEFORE_SEARCH:
            add_sources()
        yield from _check(store, build, history, candidate, only_warns, record)


def _check(
    store: SqlStore,
    build: Schema,
    history: History,
    candidate: Candidate,
    only_warns: bool,
    record: Callable[[dict[str, set[Evidence]]], Task[bool]],
) -> Task[None]:
    check = Check(store, build, history, progress_logger(candidate.log))
    delay = _FIRST_DELAY
    while True:
        verdict = yield from check.run()
        for digest, reason in history.damaged.items():
            candidate.log(f"the recorded schema {digest} is ignored: {reason}")
        if verdict.findings and not only_warns:
            raise BuildRefused("\n".join(refusal_lines(store, candidate, verdict.findings)))
        abandoned = yield from abandoned_types(store, history, build)
        RETIRED_FIELDS.intersection_update(verdict.retired)
        RETIRED_FIELDS.update(verdict.retired)
        if (yield from record(verdict.absent)):
            break
        yield delay
        delay = min(2 * delay, _MAX_DELAY)
        yield from history.read()
    for finding in verdict.findings:
        candidate.log(f"this build starts despite a conflict with the store: {finding.text}")
    if abandoned:
        candidate.log(
            f"the store has data of {', '.join(abandoned)}, which the previous build hosted and "
            "this build does not. If that is a rename, keep the old name with `@stored`"
        )


async def check_without_recording(
    store: SqlStore,
    build: Schema,
    candidate: Candidate,
    progress: Callable[[str, int], None],
    code_checks: Sequence[CodeCheck],
) -> None:
    """Raise `BuildRefused` if the admission would refuse `build`. The store is only read."""
    for add_sources in BEFORE_SEARCH:
        add_sources()
    check = await complete(start_check(store, build, progress))
    verdict = await complete(check.run())
    findings = verdict.findings + [Finding(each) for each in await taken_view_names(store, build)]
    if findings:
        raise BuildRefused("\n".join(refusal_lines(store, candidate, findings)))
    RETIRED_FIELDS.update(verdict.retired)
    for code_check in code_checks:
        await complete(code_check.run(check.history.marks, only_warns=False))


def progress_logger(log: Callable[[str], None]) -> Callable[[str, int], None]:
    """Return a `progress` function for a `Check` that writes a line every few seconds."""
    logged_at = time.monotonic()

    def progress(type_: str, rows: int) -> None:
        nonlocal logged_at
        if time.monotonic() - logged_at >= _PROGRESS_INTERVAL:
            logged_at = time.monotonic()
            log(f"checking the stored data against this build: {rows} rows so far, now in {type_}")

    return progress
