"""The message for a build that the check has refused."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence

from meshrt.durable.entities.admission import Candidate
from meshrt.durable.entities.schemas.check import Finding, Location
from meshrt.durable.schema.evidence import AWAITED, MESSAGE, RUN, SIGNAL, STATE, Evidence
from meshrt.durable.store.shards import SCHEDULES, WORKFLOW_PREFIX
from meshrt.durable.store.tables import SqlStore
from meshrt.system.settings import SCHEMA_CHECK, STORE, WORKFLOW_RETENTION_MS


def refusal_lines(
    store: SqlStore,
    candidate: Candidate,
    findings: Sequence[Finding],
    locations: Mapping[Location, Sequence[Evidence]],
) -> Iterator[str]:
    """Yield the lines of the message for a refused build. See `Check.locate`."""
    yield f"this build cannot start, because it conflicts with the data in {store.name}:"
    for finding in findings:
        yield f"  * {finding.text}"
        yield f"    help: {finding.difference.advice}"
    # A deletion would also remove states and unfinished runs, and let requests run again.
    for (type_, _), evidence in locations.items():
        if scopes := {item.scope for item in evidence if item.scope}:
            yield _outcome_advice(type_, is_only_awaited=scopes == {AWAITED})
    schedules = locations.get(Location(SCHEDULES, False), ())
    for name in sorted({name for item in schedules for name in item.workflows}):
        yield (
            f"Schedules of {name} have that data. `meshc workflows schedules {name}` lists them. "
            "While the old build runs, remove each with `meshc workflows unschedule NAME`."
        )
    locations = {
        location: rest
        for location, evidence in locations.items()
        if location != Location(SCHEDULES, False)
        # A rename needs only its advice. A deletion would also remove the rows without a conflict.
        and not all(finding.difference.is_suspicion for finding in findings)
        and (rest := [item for item in evidence if not item.scope])
    }
    if locations:
        yield "If that data is no longer needed, remove it:"
    for location, evidence in locations.items():
        for command in _removal(location, evidence):
            yield f"  {shlex.join(['meshc', 'entities', *command])}"
    if any("--all" in words for item in locations.items() for words in _removal(*item)):
        yield "With --all, that also deletes the entities and runs that have no conflict."
    types = [type_ for type_, is_message in locations if not is_message]
    if runs := [type_ for type_ in types if type_.startswith(WORKFLOW_PREFIX)]:
        yield "That skips the compensations of runs. To run them, cancel while the old build runs:"
    for type_ in runs:
        yield f"  meshc workflows cancel {shlex.quote(type_.removeprefix(WORKFLOW_PREFIX))} --all"
    files = store.files()
    if files and not (candidate.node and STORE.is_set()):
        yield "During development, you can start with an empty store. This deletes all of its data:"
        yield f"  {shlex.join(['rm', '-f', *files])}"
    elif not files:
        yield f"During development, you can set {STORE} to a new database: `CREATE DATABASE NAME`."
    # After a silent conflict, the build would read wrong values without an error.
    if not any(finding.difference.is_silent for finding in findings):
        yield f"In an emergency, {SCHEMA_CHECK}=warn starts the build anyway."


def _outcome_advice(type_: str, *, is_only_awaited: bool) -> str:
    if type_.startswith(WORKFLOW_PREFIX):
        subject = f"Results or streams of finished runs of {type_.removeprefix(WORKFLOW_PREFIX)}"
        lifetime = f"{WORKFLOW_RETENTION_MS}"
    else:
        subject = f"Stored replies of {type_}"
        lifetime = "24 hours"
    if is_only_awaited:
        return (
            f"{subject} have that data, and unfinished runs can read them. Let those runs "
            "finish, or cancel them, while the old build runs."
        )
    return (
        f"{subject} have that data, and can still be read. While the old build runs, they "
        f"expire after {lifetime}, unless an unfinished run needs them."
    )


def _removal(location: Location, evidence: Sequence[Evidence]) -> list[list[str]]:
    """Return the arguments of the commands that remove the rows with `evidence`."""
    type_, is_message = location
    kinds = {item.kind for item in evidence}
    names = sorted({item.name for item in evidence})
    is_workflow = type_.startswith(WORKFLOW_PREFIX)
    if not is_message:
        filters = [["--state-type", name] for name in names] if kinds == {STATE} else [["--all"]]
        return [["delete", type_, *words, "--forget-ids"] for words in filters]
    if is_workflow:
        # The timers of the runs must stay.
        names = [] if kinds == {SIGNAL} else ["start"]
        if kinds != {RUN}:
            names.append("signal")
    elif type_ == SCHEDULES:
        names = ["schedule"]
    elif kinds != {MESSAGE}:
        return [["discard", type_, "--status", "any"]]
    return [["discard", type_, "--handler", name, "--status", "any"] for name in names]
