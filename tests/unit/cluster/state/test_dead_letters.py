"""The count and the log of messages that cannot be delivered."""

import re
from collections.abc import Callable
from threading import Thread

import pytest

from meshrt.cluster.node.driver import Node
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.process.behaviours.service import Service
from meshrt.process.core import dead_letters
from meshrt.process.core.dead_letters import DEAD_LETTERS
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process, dead
from meshrt.process.observe import mailbox_watch
from meshrt.python.conversion.marshalling import handle_of
from meshrt.std import timer
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers

clear = Service("Main.Till").cast("clear", lambda _me, state: state)

SENDERS: dict[str, Callable[[Pid], object]] = {
    "send": lambda pid: pid.send(1),
    "watched send": lambda pid: (mailbox_watch.install(10), pid.send(1)),
    "cast": lambda pid: clear(pid),
    "timer": lambda pid: timer.send_after(pid, 0, 1),
    "periodic timer": lambda pid: timer.send_every(pid, 600_000, 1),
    "handle": lambda pid: handle_of(pid).send(1),
    "thread": lambda pid: Thread(target=lambda: handle_of(pid).send(1)).start(),
}


@pytest.mark.parametrize("sender", SENDERS)
@pytest.mark.parametrize(
    ("receiver", "cause"),
    [
        (PidTriple("b@h:1", 7, 0), "null_pid"),
        (PidTriple("c@h:1", 7, 5), "not_connected"),
        (PidTriple("b@h:1", 6, 5), "old_incarnation"),
        (PidTriple("own@h:1", 6, 5), "old_incarnation"),
    ],
)
def test_dead_letter_is_counted_and_logged_with_the_line_of_its_sender(
    sender: str, receiver: PidTriple, cause: str, capfd: pytest.CaptureFixture[str]
) -> None:
    def test(me: Process, node: Node, *_lines: Line) -> Steps:
        SENDERS[sender](node.pid(receiver))
        while not DEAD_LETTERS:
            yield from me.sleep(1)
        assert dict(DEAD_LETTERS) == {cause: 1}

    with_peers(test)
    sites = re.findall("dropped a message from (.*) to <", capfd.readouterr().err)
    assert sites == [f"{__file__}:{SENDERS[sender].__code__.co_firstlineno}"]


def test_cast_to_another_process_is_a_dead_letter_unless_it_has_exited() -> None:
    def test(me: Process, _node: Node, *_lines: Line) -> Steps:
        exited = dead(99)
        exited.send(1)
        clear(exited)
        timer.send_after(exited, 0, 1)
        assert not exited.alive
        clear(me)
        assert dict(DEAD_LETTERS) == {"wrong_service": 1}
        yield from ()

    with_peers(test)


def test_each_line_has_its_own_rate_limit(
    capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(dead_letters, "monotonic", iter([0, 1, 9, 10, 10]).__next__)

    def test(_me: Process, _node: Node, *_lines: Line) -> Steps:
        for _ in range(4):
            NULL_PID.send(1)
        NULL_PID.send(2)
        assert dict(DEAD_LETTERS) == {"null_pid": 5}
        yield from ()

    with_peers(test)
    suffixes = re.findall("failed lookup or spawn(.*)", capfd.readouterr().err)
    assert suffixes == ["", " (and 2 more since the last warning)", ""]
