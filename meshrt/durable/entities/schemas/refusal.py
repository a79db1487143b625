"""The message for a build that the check has refused."""

import shlex
from collections.abc import Iterator, Sequence

from meshrt.durable.entities.admission import Candidate
from meshrt.durable.entities.schemas.check import Finding
from meshrt.durable.store.tables import SqlStore
from meshrt.system.settings import SCHEMA_CHECK, STORE


def refusal_lines(
    store: SqlStore, candidate: Candidate, findings: Sequence[Finding]
) -> Iterator[str]:
    """Yield the lines of the message for a refused build."""
    yield f"this build cannot start, because it conflicts with the data in {store.name}:"
    for finding in findings:
        yield f"  * {finding.text}"
        yield f"    help: {finding.difference.advice}"
    files = store.files()
    if files and not (candidate.node and STORE.is_set()):
        yield "During development, you can start with an empty store. This deletes all of its data:"
        yield f"  {shlex.join(['rm', '-f', *files])}"
    elif not files:
        yield f"During development, you can set {STORE} to a new database: `CREATE DATABASE NAME`."
    # After a silent conflict, the build would read wrong values without an error.
    if not any(finding.difference.is_silent for finding in findings):
        yield f"In an emergency, {SCHEMA_CHECK}=warn starts the build anyway."
