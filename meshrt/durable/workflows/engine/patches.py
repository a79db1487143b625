"""The history of patches for the replays of a node, which it reads once for each version.

A run without the entry of a patch has taken the old path, unless its version came after the patch
and lacked it. `patched` refuses such a run, unless that version has the outline of the old path.
`deprecate_patch` accepts it only if the version had *retired* the patch, which means that it or an
earlier one deprecates the patch. Versions with equal outlines count as one. A build skips an entry
only if `deprecate_patch` wrote it, and the build has retired the patch.

A patch is *belated* for a run whose version already had the outline of its new path. That run takes
the new path without an entry, and its record keeps the name, because the next advance changes its
version. Without this rule, a build that adds the advised patch for a blocked run would be refused,
because it could not replay the runs on the new path.
"""

from collections.abc import Generator, Sequence
from typing import Any, Final
from weakref import WeakKeyDictionary

from meshrt.durable.entities.interface.runtime import Driver
from meshrt.durable.schema.versions import PatchHistory, admitted_versions, patch_history
from meshrt.durable.workflows import client
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.journal import PATCH, Entry
from meshrt.durable.workflows.rules.record import Record
from meshrt.process.core.process import Process
lazy from meshrt.durable.entities.interface.schemas import read_marks

__mesh_preload__ = ("meshrt.durable.entities.interface.schemas",)

# The inner keys are a workflow, the digest of its version, and that of a run's version.
_histories: Final[WeakKeyDictionary[Driver, dict[tuple[str, ...], PatchHistory]]] = (
    WeakKeyDictionary()
)


def patch_history_of(
    me: Process, driver: Driver, workflow: Workflow, record: Record, entries: Sequence[Entry]
) -> Generator[Any, Any, PatchHistory]:
    """Return the history with which this node replays a run. Raises `Stopped`."""
    build = workflow.version
    has_history = build.patches or build.deprecated or record.version not in ("", build.digest)
    if not (has_history or any(entry.operation.kind == PATCH for entry in entries)):
        return PatchHistory()
    histories = _histories.setdefault(driver, {})
    key = workflow.name, build.digest, record.version
    if key not in histories:
        marks = yield from client.query(me, driver, read_marks)
        versions = admitted_versions(marks, workflow.name)
        histories[key] = patch_history(versions, build, record.version)
    return histories[key]
