"""The memory that a token's requests and publications take in the mailboxes of a node."""

import gc
from collections.abc import Callable, Generator, Iterator
from typing import Any

import pytest

from meshrt.cluster.node.driver import Node
from meshrt.cluster.remote import responsiveness, service_requests
from meshrt.cluster.remote.receiving import receive
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.protocol.entries import ClientCast, Entry, Invoke
from meshrt.cluster.wire.messages import CallReply, CallStatus, Request, Send
from meshrt.process import groups
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import Service
from meshrt.process.behaviours.token_backlog import (
    MAX_BACKLOG_BYTES,
    Label,
    label_of,
    token_refusal,
)
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.spawning import spawn
from meshrt.program.startup import run
from meshrt.values.failure import Cause
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers

HALF = Label("web", MAX_BACKLOG_BYTES // 2)
NEWS = ("news", "Int")


@pytest.fixture(autouse=True)
def _without_collector() -> Iterator[None]:
    """A charge must end without the cycle collector, which an idle node may not run."""
    gc.disable()
    yield
    gc.enable()


def _handle(me: Process, state: list[object], order: str) -> Generator[Any, Any, object]:
    state.append(order)
    if order == "hang":
        yield from me.sleep(3_600_000)
    elif order == "crash":
        raise ZeroDivisionError
    return state


def _answer(me: Process, state: list[object], order: str) -> Generator[Any, Any, object]:
    return (yield from _handle(me, state, order)), len(state)


DESK = Service("Desk")
CAST = DESK.cast("file", _handle, "(String)", suspends=True).__self__.full_name
CALL = DESK.call("ask", _answer, "(String) -> Int", suspends=True).handler.full_name


def cast(me: Process, pid: Process, order: str, label: Label = HALF, timeout: float = 0) -> Steps:
    return service_requests.deliver(me, pid, CAST, (order, label.as_argument()), timeout)


def call(me: Process, pid: Process, order: str, timeout: float) -> Steps:
    return service_requests.call(me, pid, CALL, (order, HALF.as_argument()), timeout)


def failure_of(request: Steps) -> Generator[Any, Any, str]:
    try:
        yield from request
    except CallFailed as failure:
        return failure.text
    return ""


def until(me: Process, condition: Callable[[], object]) -> Steps:
    while not condition():
        yield from me.sleep(1)


def has_room() -> bool:
    return token_refusal("web", must_wait=True) is None


def test_values_of_a_program_are_no_label() -> None:
    assert label_of((1, HALF.as_argument())) == HALF
    assert label_of((("token", "web", 1),)) is label_of(((("key", "term"),),)) is None


@pytest.mark.parametrize("is_call", [False, True])
def test_backlog_counts_all_mailboxes_of_one_token(is_call: bool) -> None:
    def main(me: Process) -> Steps:
        first, second, third = (DESK.start([]) for _ in range(3))
        for pid in first, second:
            if is_call:
                assert "timed out" in (yield from failure_of(call(me, pid, "hang", 0)))
            else:
                yield from cast(me, pid, "hang")
        for request in cast(me, third, "late"), call(me, third, "late", 0):
            assert "`web` has 96 MiB of unhandled messages" in (yield from failure_of(request))
        yield from cast(me, third, "other", Label("other", 1))
        for pid in first, second:
            pid.interrupt(KILLED)
        assert (yield from call(me, third, "later", 60)) == 2
        yield from until(me, has_room)

    assert run(main) == 0


def test_service_that_hangs_leaves_room_for_the_idle_ones() -> None:
    def main(me: Process) -> Steps:
        hung, idle = DESK.start([]), DESK.start([])
        yield from cast(me, hung, "hang", Label("other", 0))
        yield from until(me, lambda: not hung.unread)
        yield from cast(me, hung, "unread")
        for request in cast(me, hung, "late"), call(me, hung, "late", 0):
            assert "48 MiB" in (yield from failure_of(request))
        assert (yield from call(me, idle, "read", 60)) == 1
        hung.interrupt(KILLED)

    assert run(main) == 0


def test_only_the_requests_of_tokens_may_not_wait_in_a_slot() -> None:
    host: Any = None
    for arguments, is_refused in (("text",), False), (("text", HALF.as_argument()), True):
        for operation in Invoke(CALL, arguments), ClientCast((CAST, arguments)):
            failure = Instances.refusal_to_wait(host, Entry(operation))
            assert (failure and failure.cause) is (Cause.NO_ROOM if is_refused else None)


def test_charge_ends_with_a_crash() -> None:
    def main(me: Process) -> Steps:
        pid = DESK.start([])
        assert (yield from failure_of(call(me, pid, "crash", 60)))
        yield from me.sleep(1)
        assert has_room()

    assert run(main) == 0


@pytest.mark.parametrize("is_from_peer", [False, True])
def test_publication_counts_once_until_all_members_have_read_it(is_from_peer: bool) -> None:
    def test(me: Process, node: Node, first: Any, second: Line) -> Steps:
        slow = spawn(lambda me: me.sleep(3_600_000))
        for member in me, slow:
            groups.join(NEWS, member)
        charge = Request(0, 5, 0, 1, "Group", "charge", "", (NEWS, HALF.as_argument()))
        if is_from_peer:
            receive(node, first, [Send(0, 1, (NEWS, 5, 1)), charge])
        else:
            node.groups.publish(NEWS, 5, HALF)
            assert second.sent[-1].args == charge.args
        assert (yield from me.receive()) == 5
        receive(node, first, [Request(9, 5, 0, 1, "Group", "room", "", ("web",))])
        assert first.sent[-1].value.startswith("the token `web` has 48 MiB")
        slow.interrupt(KILLED)
        yield from until(me, has_room)

    with_peers(test)


def test_publication_needs_room_on_each_peer(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(responsiveness, "PING_TIMEOUT", 3600)

    def answer(me: Process, node: Node, line: Any, value: str | None) -> Steps:
        yield from until(me, lambda: any(isinstance(each, Request) for each in line.sent))
        query = next(each for each in line.sent if isinstance(each, Request))
        receive(node, line, [CallReply(query.request, CallStatus.OK, value, "")])

    def test(me: Process, node: Node, first: Line, second: Line) -> Steps:
        spawn(answer, node, first, None)
        spawn(answer, node, second, "the token is full")
        assert "is full" in (yield from failure_of(node.groups.check_room(me, "web")))

    with_peers(test)
