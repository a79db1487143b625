"""The model accepts correct histories, and rejects one that violates any single guarantee."""

from __future__ import annotations

import pytest

from tests.sharding_model.history import History
from tests.sharding_model.model import violations

# Each line is `SECONDS MACHINE KIND TEXT`, and `-` is the machine of a fault.
_START = """
    0 a start started
    0 b start started
    0 c start started
    0 x start started
    0 a up host
    0 b up host
    0 c up host
    0 a ready
    0 c ready
    1 x issue w 0 room1 true watch 0
    1 a init L1 room1
    1 a run L1 0 p1 w 0
    1 x reply w 0 L1 0
    1 x issue w 1 room1 true watch 0
    1 a run L1 1 p1 w 1
    1 x reply w 1 L1 1
    1 x watch w
    2 test census
    2 a member L1 2 p1
    2 a keys room1
    2 test counted
"""

_MOVE = """
    2.5 b ready
    3 x issue s 0 room1 false alarm 500
    3 a run L1 3 p1 s 0
    3 - fault stop a
    3.1 a exit exited
    3.2 x issue s 1 room1 false plain 0
    3.2 x issue s 2 room1 true plain 0
    3.3 b run L1 4 p2 s 1
    3.3 b run L1 5 p2 s 2
    3.3 x reply s 2 L1 5
    3.5 b ring L1 6 p2 3
    30 test census
    30 b member L1 7 p2
    30 b keys room1
    30 test counted
"""

_CRASH = """
    3 x issue s 0 room1 true plain 0
    3.1 - fault crash a
    3.1 x failure s 0 NoConnection
    3.1 x down w
    30 test census
    30 b keys
    30 test counted
"""

_PARTITION = """
    3 - fault partition a
    11 x issue s 0 room1 false plain 0
    11 b init L2 room1
    11 b run L2 0 p2 s 0
    11 x down w
    11 a issue t 0 room1 false slow 5000
    11 a run L1 3 p1 t 0
    11 a issue t 1 room1 false plain 0
    14 - fault heal
    30 test census
    30 a member L2 1 p3
    30 b keys room1
    30 test counted
"""

_PAUSE = """
    3 - fault pause c
    3.1 x issue s 0 room1 false plain 0
    3.2 a run L1 3 p1 s 0
    5 - fault resume c
    30 test census
    30 a member L1 4 p1
    30 b keys room1
    30 test counted
"""


def _kinds(phase: str) -> set[str]:
    """Return the kinds of violation in the history that has `phase` after `_START`."""
    lines = []
    for line in filter(str.strip, (_START + phase).replace(";", "\n").splitlines()):
        time, machine, kind, *words = line.split()
        if kind not in ("start", "exit", "fault"):
            words = [kind, "=", *words]
            kind = "note"
        lines.append(f"{time}  {machine.strip('-')}  {kind}  {' '.join(words)}\n")
    return {problem.partition(":")[0] for problem in violations(History("".join(lines)))}


_PHASES = {"move": _MOVE, "crash": _CRASH, "partition": _PARTITION, "pause": _PAUSE}


@pytest.mark.parametrize("phase", _PHASES)
def test_correct_history_is_accepted(phase: str) -> None:
    assert _kinds(_PHASES[phase]) == set()


@pytest.mark.parametrize(
    ("phase", "old", "new", "kind"),
    [
        ("move", "4 p2 s 1", "4 p2 s 0", "repeat"),
        ("move", "4 p2 s 1\n    3.3 b run L1 5 p2 s 2", "4 p2 s 2; 3.3 b run L1 5 p2 s 1", "order"),
        ("move", "3.1 a exit", "3 x issue t 0 room1 false plain 0; 3.1 a exit", "lost request"),
        ("move", "reply s 2 L1 5", "failure s 2 NoConnection", "failed call"),
        ("move", "reply s 2 L1 5", "reply s 2 L1 4", "wrong reply"),
        ("move", "3.3 x reply s 2 L1 5", "", "no outcome"),
        ("move", "run L1 4", "run L1 3", "continuity"),
        ("move", "30 b member L1 7 p2", "30 b init L2 room1; 30 b member L2 0 p3", "lost state"),
        ("move", "30 b keys", "30 c init L2 room1; 30 c member L2 0 p3; 30 b keys", "one process"),
        ("move", "keys room1", "keys room1 room2", "group"),
        ("move", "30 b member", "30 x member", "role"),
        ("move", "2.5 b ready", "", "placement"),
        ("move", "3.5 b ring", "3.4 b ring", "timer"),
        ("move", "3.5 b ring L1 6 p2 3", "3.5 b ring L1 6 p2 4", "timer"),
        ("move", "3.1 a exit", "3 a terminate L1; 3.1 a exit", "terminate"),
        ("move", "3.1 a exit", "3 x down w; 3.1 a exit", "monitor"),
        ("move", "s 1 room1 false plain", "s 1 room1 false stop", "stop"),
        ("move", "s 1 room1 false plain", "s 1 room1 false emit", "lost message"),
        ("move", "3.5 b", "3.4 x emitted L1 5; 3.4 x emitted L1 4; 3.5 b", "order"),
        (
            "move",
            "3.1 a exit",
            "3 x issue t 0 room-1 true plain 0; 4 x failure t 0 Timeout; 4 a exit",
            "failed init",
        ),
        ("crash", "crash a", "crash b", "lost state"),
        ("crash", "NoConnection", "Timeout", "wrong error"),
        ("crash", "3.1 x down w", "", "monitor"),
        (
            "crash",
            "30 test census",
            "4 x issue t 0 room1 false plain 0; 6 b init L2 room1; 6 b run L2 0 p2 t 0;"
            "30 test census",
            "delay",
        ),
        ("partition", "member L2 1", "member L1 4", "winner"),
        ("partition", "partition a", "partition a, c", "winner"),
        ("partition", "30 test census", "15 a terminate L1; 30 test census", "terminate"),
        (
            "partition",
            "30 a member L2 1",
            "16 a run L2 1 p3 t 1; 30 a member L2 2",
            "loser's mailbox",
        ),
        (
            "partition",
            "14 - fault",
            "11 x issue s 1 room2 false plain 0; 14 - fault",
            "no takeover",
        ),
        (
            "partition",
            "30 test census",
            "20 a issue u 0 room1 false plain 0; 20 a run L1 4 p1 u 0; 30 test census",
            "lost state",
        ),
        ("pause", "3.2 a run", "5 a run", "hang"),
    ],
)
def test_violation_is_found(phase: str, old: str, new: str, kind: str) -> None:
    assert _PHASES[phase].count(old) == 1
    assert kind in _kinds(_PHASES[phase].replace(old, new))


def test_run_without_a_census_is_rejected() -> None:
    assert violations(History("")) == ["the run has no census"]
