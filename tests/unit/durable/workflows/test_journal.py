"""The comparison of a body's operations with its journal."""

import pytest

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.schema.versions import PatchHistory
from meshrt.durable.workflows.rules.journal import (
    NOTHING,
    RETURNED,
    Entry,
    Mismatch,
    Operation,
    Replay,
)

PAY = Operation("step", "pay")
FIX = Operation("patch", "fix")
UNKNOWN = Operation("patch", "unknown")


def replay_of(*operations: Operation) -> Replay:
    entries = [Entry(operation, RETURNED, NOTHING, 0, 0) for operation in operations]
    return Replay(entries, None, PatchHistory(retired_by_build=frozenset({"fix"})))


@pytest.mark.parametrize("field", ["kind", "name", "types"])
def test_other_operation_is_a_mismatch(field: str) -> None:
    for replay in replay_of(PAY), Replay([], PAY, PatchHistory()):
        assert replay.is_active
        with pytest.raises(Mismatch):
            replay.take(PAY._replace(**{field: "other"}))


def test_patch_is_taken_only_at_its_position() -> None:
    assert not replay_of(PAY, FIX).take_patch("fix")
    assert not replay_of(UNKNOWN, FIX).take_patch("fix")
    replay = replay_of(FIX, PAY)
    assert replay.take_patch("fix")
    with pytest.raises(Mismatch, match="operation 2 of the journal is `step pay`"):
        replay.finish()


def test_only_a_deprecated_patch_that_the_build_has_retired_is_skipped() -> None:
    replay_of(FIX._replace(types="deprecated")).finish()
    for patch in FIX, UNKNOWN._replace(types="deprecated"):
        with pytest.raises(Mismatch):
            replay_of(patch).finish()


def test_entry_with_a_field_of_another_type_is_corrupt() -> None:
    with pytest.raises(UnreadableState):
        Entry.decode(Entry(PAY, RETURNED, NOTHING, 0, 0)._replace(data=7).encode())
