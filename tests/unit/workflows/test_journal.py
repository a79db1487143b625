"""The comparison of a body's operations with its journal."""

from __future__ import annotations

import pytest

from meshrt.terms.stored import UnreadableState
from meshrt.workflows.rules.journal import NOTHING, RETURNED, Entry, Mismatch, Operation, Replay

PAY = Operation("step", "pay")
FIX = Operation("patch", "fix")
UNKNOWN = Operation("patch", "unknown")


def replay_of(*operations: Operation, skips_patches: bool = False) -> Replay:
    entries = [Entry(operation, RETURNED, NOTHING, 0, 0) for operation in operations]
    return Replay(entries, None, skips_patches=skips_patches)


@pytest.mark.parametrize("field", ["kind", "name", "types"])
def test_other_operation_is_a_mismatch(field: str) -> None:
    for replay in replay_of(PAY), Replay([], PAY, skips_patches=False):
        assert replay.is_active
        with pytest.raises(Mismatch):
            replay.take(PAY._replace(**{field: "other"}))


def test_patch_is_taken_only_at_its_position() -> None:
    assert not replay_of(PAY, FIX, skips_patches=True).take_patch("fix")
    assert not replay_of(UNKNOWN, FIX).take_patch("fix")
    replay = replay_of(FIX, PAY)
    assert replay.take_patch("fix")
    with pytest.raises(Mismatch, match="operation 2 of the journal is `step pay`"):
        replay.finish()


def test_last_patch_can_be_removed_only_by_the_last_host() -> None:
    replay_of(FIX, skips_patches=True).finish()
    with pytest.raises(Mismatch):
        replay_of(FIX).finish()


def test_entry_with_a_field_of_another_type_is_corrupt() -> None:
    with pytest.raises(UnreadableState):
        Entry.decode(Entry(PAY, RETURNED, NOTHING, 0, 0)._replace(data=7).encode())
