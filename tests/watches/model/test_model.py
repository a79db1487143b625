"""The model accepts correct histories, and rejects one that violates any single guarantee."""

import json

import pytest

from tests.watches.model.history import History
from tests.watches.model.model import violations


def page(log: str, names: str = "", life: str = "stored", **more: int) -> str:
    """Return the note of a value without cards. `log` and `names` are lists of words."""
    fields = {"life": life, "cards": {}, "log": log.split(), "names": names.split(), **more}
    return f"{json.dumps(fields, separators=(',', ':'))} []"


# Each line is `MACHINE NOTE`. The write `lost` is rolled back, and `w3` deletes the state.
_ENTITY = f"""
    a init k stored
    a subscribe s1 k social 0
    a value s1 {page("", "s1")}
    b subscribe s2 k social 0
    b value s2 {page("", "s1 s2")}
    a write k stored w1 push 0
    b returned k w1
    c get g1 k plain 0
    c value g1 {page("w1")}
    a value s1 {page("w1", "s1 s2")}
    a write k w1 lost push 0
    a write k w1 w2 push 0
    a value s1 {page("w1 w2", "s1 s2")}
    b value s2 {page("w1", "s1 s2")}
    c subscribe s3 k plain 0
    c value s3 {page("w1 w2")}
    a write k w2 w3 delete 0
    a init k stored
    c value s3 {page("")}
    c leave s3
    a write k stored w4 push 0
    test stop b
    a value s1 {page("w4", "s1")}
    a audit {{"k":"w4"}} ["w3"] []
"""

# The key has a second life during a partition, and the first one wins.
_SHARDED = f"""
    a init k L1
    b subscribe s1 k plain 0
    a write k L1 w1 push 0
    b value s1 {page("w1", life="L1")}
    test chaos
    b init k L2
    b value s1 {page("", life="L2")}
    a write k w1 w2 push 0
    b value s1 {page("w1 w2", life="L1")}
    a audit {{"k":"w2"}} [] []
"""


def violated(text: str) -> set[str]:
    """Return the names of the guarantees that a history violates."""
    lines = (line.strip().partition(" ") for line in text.strip().splitlines())
    history = History([(machine, note) for machine, _, note in lines if note])
    return {problem.partition(":")[0] for problem in violations(history)}


def test_correct_histories_are_accepted() -> None:
    assert violated(_ENTITY) == violated(_SHARDED) == set()


_LAST = f"a value s1 {page('w4', 's1')}"

# The guarantee, a part of the entity's history, and its replacement.
_EDITS = [
    ("uncommitted", page("w1 w2", "s1 s2"), page("w1 lost", "s1 s2")),
    ("uncommitted", '["w3"]', "[]"),
    ("invented", page("w1 w2", "s1 s2"), page("w2 w1", "s1 s2")),
    ("invented", page("w1", "s1 s2") + "\n    a write", page("w1 w2", "s1 s2") + "\n    a write"),
    ("invented", page("w1"), page("w1", size=2)),
    ("older value", page("w1 w2"), page("w1")),
    ("older value", "test stop b", f"a value s1 {page('w1', 's1 s2')}"),
    ("stale get", page("w1"), page("")),
    ("lost write", "a write k w1 w2", "b returned k lost\n a write k w1 w2"),
    ("repetition", _LAST, f"{_LAST}\n {_LAST}"),
    ("after the end", "test stop b", f"c value s3 {page('w4')}\n test stop b"),
    ("last value", _LAST, ""),
    ("last value", "c leave s3", ""),
    ("last value", "c leave s3", "c leave s3\n c subscribe s4 k plain 0"),
    ("final presence", page("w4", "s1"), page("w4", "s1 s2")),
    ("final presence", "test stop b", "test chaos"),
    ("invented presence", page("", "s1"), page("", "s1 s2")),
    ("invented presence", page("w1"), page("w1", "s1")),
    ("double presence", page("", "s1"), page("", "s1 s1")),
    ("flicker", page("w1 w2", "s1 s2"), page("w1 w2", "s1")),
    ("flicker", page("", "s1"), page("")),
    ("flicker", _LAST, f"{_LAST}\n a value s1 {page('w4', 's1 s2')}\n {_LAST}"),
    ("unfinished", "a audit", "\n a failure g1"),
]


@pytest.mark.parametrize(("guarantee", "old", "new"), _EDITS, ids=[edit[0] for edit in _EDITS])
def test_violation_is_rejected(guarantee: str, old: str, new: str) -> None:
    assert _ENTITY.count(old) == 1
    assert guarantee in violated(_ENTITY.replace(old, new))


def test_sharded_key_returns_to_an_earlier_life_only_after_a_fault() -> None:
    edited = _SHARDED.replace("test chaos", "")
    assert "older value" in violated(
        edited.replace(page("w1 w2", life="L1"), page("w1", life="L1"))
    )


def test_life_of_a_sharded_key_keeps_its_order_after_a_fault() -> None:
    assert "older value" in violated(
        _SHARDED.replace(page("w1 w2", life="L1"), page("", life="L1"))
    )
