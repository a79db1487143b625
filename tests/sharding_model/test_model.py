"""The model accepts correct histories, and rejects one that violates any single guarantee."""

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
    1 x issue w 0 room2 true watch 0
    1 a init L1 room2 p1
    1 a run L1 0 p1 w 0
    1 x reply w 0 L1 0
    1 x issue w 1 room2 true watch 0
    1 a run L1 1 p1 w 1
    1 x reply w 1 L1 1
    1 x watch w
    1 a joined p1; 1 b joined p1; 1 c joined p1; 1 x joined p1
    2 test census
    2 a health true; 2 c health true; 2 x health true
    2 a member L1 2 p1
    2 a keys room2
    2 test counted
"""

_MOVE = """
    2.5 b ready
    3 x issue s 0 room2 false alarm 500
    3 a run L1 3 p1 s 0
    3 - fault stop a
    3.1 a exit exited
    3.2 x issue s 1 room2 false plain 0
    3.2 x issue s 2 room2 true plain 0
    3.3 b run L1 4 p1 s 1
    3.3 b run L1 5 p1 s 2
    3.3 x reply s 2 L1 5
    3.5 b ring L1 6 p1 3
    30 test census
    30 b member L1 7 p1
    30 b keys room2
    30 test counted
"""

_CRASH = """
    3 x issue s 0 room2 true plain 0
    3.1 - fault crash a
    3.1 x failure s 0 NoConnection
    3.1 x down w
    3.1 b left p1; 3.1 c left p1; 3.1 x left p1
    30 test census
    30 b keys
    30 test counted
"""

_PARTITION = """
    3 - fault partition a
    11 x issue s 0 room2 false plain 0
    11 b init L2 room2 p2
    11 b run L2 0 p2 s 0
    11 x down w
    11 a issue t 0 room2 false slow 5000
    11 a run L1 3 p1 t 0
    11 a issue t 1 room2 false plain 0
    14 - fault heal
    15 a left p1; 15 b left p1; 15 c left p1; 15 x left p1
    15 a joined p2; 15 b joined p2; 15 c joined p2; 15 x joined p2
    30 test census
    30 a member L2 1 p2
    30 b keys room2
    30 test counted
"""

# Only a watcher uses the key on the larger side.
_PAGE = """
    3 - fault partition a
    3 x page room2
    11 b init L2 room2 p2
    14 - fault heal
    30 test census
    30 a member L1 3 p1
    30 b keys room2
    30 test counted
"""

_RESET = """
    2.5 b ready
    3 - fault stop a; 3.01 - fault reset a, b; 3.1 a exit exited
    30 test census
    30 b member L1 3 p1
    30 b keys room2
    30 test counted
"""

# The key arrives on `b`, which crashes before `a` has got the confirmation.
_COPY = """
    2.5 b ready
    3 - fault stop a
    3 x issue s 0 room2 false plain 0; 3.1 b run L1 3 p1 s 0
    3.2 - fault crash b; 3.3 a exit exited
    30 test census
    30 c member L1 3 p1
    30 c keys room2
    30 test counted
"""

_PAUSE = """
    3 - fault pause c
    3.1 x issue s 0 room2 false plain 0
    3.2 a run L1 3 p1 s 0
    5 - fault resume c
    30 test census
    30 a member L1 4 p1
    30 b keys room2
    30 test counted
"""

# The key panics, and moves with an open call, a worker, a message and a publication.
_ENTRIES = """
    2.5 b ready
    3 x watch v p1
    3 x issue s 0 room2 true panic 0; 3 a run L1 3 p1 s 0; 3 x failure s 0 Crashed planned panic
    3 x issue t 0 room2 true park 300; 3 a run L1 3 p1 t 0
    3 x issue s 1 room2 false work 100; 3 a run L1 4 p1 s 1
    3 - fault stop a
    3.1 x issue s 2 p1 false plain 0
    3.1 x issue s 3 rooms false plain 0
    3.1 x members p1
    3.2 a exit exited
    3.3 b run L1 5 p1 s 2; 3.3 b run L1 6 p1 s 3
    3.3 b ring L1 7 p1 4; 3.3 b done L1 8 p1 4
    3.9 x reply t 0 L1 3
    30 test census
    30 b member L1 9 p1
    30 b keys room2
    30 test counted
"""

_SUBSCRIBER = """
    3 x issue s 0 room1 false plain 0
    3 c init L2 room1 p2; 3 c run L2 0 p2 s 0
    3 c joined p1 L2; 3 c joined p2 L2
    3 a joined p2; 3 b joined p2; 3 c joined p2; 3 x joined p2
    30 test census
    30 a member L1 3 p1; 30 c member L2 1 p2
    30 b keys room1 room2
    30 test counted
"""

_LINK = """
    3 x issue s 0 den0 false plain 0
    3 c init L2 den0 p2; 3 c child L2 c1; 3 c run L2 0 p2 s 0
    4 - fault stop c; 4.1 c child_exit c1
    4.2 a child L2 c2; 4.3 c exit exited
    29 x issue s 1 den0 true plain 0; 29 a run L2 1 p2 s 1; 29 x reply s 1 L2 1
    30 test census
    30 a member L1 3 p1
    30 b keys room2
    30 test counted
"""

# The host `d` returns the desk. It blocks it as the last host, until `e` takes it.
_BUILDS = """
    3 x issue s 0 desk0 true plain 0; 3 a init L2 desk0 p2; 3 a run L2 0 p2 s 0; 3 x reply s 0 L2 0
    4 test census; 4 a member L1 3 p1; 4 a keys room2; 4 test counted
    5 d start started build .third; 5 d up host; 5 d ready; 5 d joined p1
    6 x issue s 1 desk0 true plain 0; 6 a run L2 1 p2 s 1; 6 x reply s 1 L2 1
    7 test census; 7 d health false; 7 a member L1 4 p1; 7 a keys room2; 7 test counted
    8 - fault stop a; 8 - fault stop b; 8 - fault stop c
    9 a exit exited; 9 b exit exited; 9 c exit exited
    10 x issue s 2 desk0 true plain 0; 10 x failure s 2 Refused Desk(0) is blocked
    11 test census; 11 d health false; 11 d member L1 5 p1; 11 d keys room2; 11 test counted
    12 e start started; 12 e up host; 12 e ready; 12 e joined p1
    13 x issue s 3 desk0 true plain 0; 13 e run L2 2 p2 s 3; 13 x reply s 3 L2 2
    14 test census; 14 e health true; 14 e member L1 6 p1; 14 e keys room2; 14 test counted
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


_PHASES = {
    "move": _MOVE,
    "crash": _CRASH,
    "partition": _PARTITION,
    "page": _PAGE,
    "reset": _RESET,
    "copy": _COPY,
    "pause": _PAUSE,
    "entries": _ENTRIES,
    "subscriber": _SUBSCRIBER,
    "link": _LINK,
    "builds": _BUILDS,
}


@pytest.mark.parametrize("phase", _PHASES)
def test_correct_history_is_accepted(phase: str) -> None:
    assert _kinds(_PHASES[phase]) == set()


@pytest.mark.parametrize(
    ("phase", "old", "new", "kind"),
    [
        ("move", "4 p1 s 1", "4 p1 s 0", "repeat"),
        ("move", "4 p1 s 1\n    3.3 b run L1 5 p1 s 2", "4 p1 s 2; 3.3 b run L1 5 p1 s 1", "order"),
        ("move", "3.1 a exit", "3 x issue t 0 room2 false plain 0; 3.1 a exit", "lost request"),
        ("move", "reply s 2 L1 5", "failure s 2 NoConnection", "failed call"),
        ("move", "reply s 2 L1 5", "reply s 2 L1 4", "wrong reply"),
        ("move", "3.3 x reply s 2 L1 5", "", "no outcome"),
        ("move", "run L1 4", "run L1 3", "continuity"),
        ("move", "30 b member L1 7 p1", "30 b init L2 room2 p2; 30 b member L2 0 p2", "lost state"),
        (
            "move",
            "30 b keys",
            "30 c init L2 room2 p2; 30 c member L2 0 p2; 30 b keys",
            "one process",
        ),
        ("move", "keys room2", "keys room2 room3", "group"),
        ("move", "30 b member", "30 x member", "role"),
        ("move", "2.5 b ready", "", "placement"),
        ("move", "3.5 b ring", "3.4 b ring", "timer"),
        ("move", "3.5 b ring L1 6 p1 3", "3.5 b ring L1 6 p1 4", "timer"),
        ("move", "3.1 a exit", "3 a terminate L1; 3.1 a exit", "terminate"),
        ("move", "3.1 a exit", "3 x down w; 3.1 a exit", "monitor"),
        ("move", "s 1 room2 false plain", "s 1 room2 false stop", "stop"),
        ("move", "s 1 room2 false plain", "s 1 room2 false emit", "lost message"),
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
            "4 x issue t 0 room2 false plain 0; 6 b init L2 room2 p2; 6 b run L2 0 p2 t 0;"
            "30 test census",
            "delay",
        ),
        ("partition", "member L2 1", "member L1 4", "winner"),
        ("partition", "partition a", "partition a, c", "winner"),
        ("partition", "30 test census", "15 a terminate L1; 30 test census", "terminate"),
        (
            "partition",
            "30 a member L2 1",
            "16 a run L2 1 p2 t 1; 30 a member L2 2",
            "loser's mailbox",
        ),
        (
            "partition",
            "14 - fault",
            "11 x issue s 1 room3 false plain 0; 14 - fault",
            "no takeover",
        ),
        (
            "partition",
            "30 test census",
            "20 a issue u 0 room2 false plain 0; 20 a run L1 4 p1 u 0; 30 test census",
            "lost state",
        ),
        ("page", "a member L1 3 p1", "b member L2 0 p2", "lost state"),
        ("reset", "30 b member L1 3 p1", "", "lost state"),
        ("copy", "3.2 - fault crash b;", "", "continuity"),
        ("copy", "30 test census", "4 c run L1 3 p1 s 0; 30 test census", "repeat"),
        ("pause", "3.2 a run", "5 a run", "hang"),
        ("entries", "run L1 3 p1 t", "run L1 4 p1 t", "continuity"),
        ("entries", "failure s 0 Crashed planned panic", "reply s 0 L1 3", "wrong reply"),
        ("entries", "Crashed planned panic", "Timeout", "failed call"),
        ("entries", "reply t 0 L1 3", "failure t 0 Crashed planned panic", "failed call"),
        ("entries", "member L1 9 p1", "member L1 9 p2", "pid"),
        ("entries", "3.3 b run L1 5 p1", "3.3 b init L2 room2 p2; 3.3 b run L2 0 p2", "pid"),
        ("entries", "3.9 x", "3.8 b init L2 room3 p2; 3.9 x", "start"),
        ("entries", "3.9 x", "3.8 x issue s 4 p1 false plain 0; 3.9 x", "lost request"),
        ("entries", "3.9 x", "3.8 x down v; 3.9 x", "monitor"),
        ("entries", "3.9 x", "3.8 x issue s 4 rooms false plain 0; 3.9 x", "lost publication"),
        ("entries", "5 p1 s 2", "5 p1 s 3", "repeat"),
        ("entries", "s 2; 3.3 b run L1 6 p1 s 3", "s 3; 3.3 b run L1 6 p1 s 2", "order"),
        ("entries", "3.2 a exit", "4.2 a exit", "delay"),
        ("entries", "members p1", "members", "members"),
        ("entries", "members p1", "members p1 p1", "members"),
        ("entries", "3.9 x", "3.8 x left p1; 3.8 x joined p1; 3.9 x", "event"),
        ("entries", "ring L1 7 p1 4; 3.3 b done", "done L1 7 p1 4; 3.3 b ring", "work"),
        ("crash", "3.1 b left p1;", "", "event"),
        ("subscriber", "3 c joined p1 L2;", "", "event"),
        ("subscriber", "3 c joined p1 L2;", "3 c joined p1 L2;" * 2, "event"),
        ("link", "4.1 c child_exit", "4.25 c child_exit", "child"),
        ("link", "4.1 c child_exit", "4.1 c child_stop", "child"),
        ("link", "4.2 a child L2 c2;", "", "child"),
        ("link", "30 test census", "29.5 a child_exit c2; 30 test census", "child"),
        (
            "builds",
            "6 a run L2 1 p2 s 1; 6 x reply s 1 L2 1",
            "6 x failure s 1 is blocked",
            "blocked",
        ),
        (
            "builds",
            "11 test census",
            "10 x issue t 0 desk0 false plain 0; 11 test census",
            "lost request",
        ),
        ("builds", "6 a run", "6 d run", "continuity"),
        ("builds", "7 a member", "7 d member", "readiness"),
        ("builds", "14 e health true", "14 e health false", "readiness"),
        ("builds", "13 e run L2 2 p2", "13 e init L3 desk0 p3; 13 e run L3 0 p3", "lost state"),
    ],
)
def test_violation_is_found(phase: str, old: str, new: str, kind: str) -> None:
    assert _PHASES[phase].count(old) == 1
    assert kind in _kinds(_PHASES[phase].replace(old, new))


def test_run_without_a_census_is_rejected() -> None:
    assert violations(History("")) == ["the run has no census"]
