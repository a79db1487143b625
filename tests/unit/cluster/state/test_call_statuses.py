"""The status of a reply, and not its text, decides whether a call has run."""

from collections.abc import Callable, Generator
from typing import Any
from unittest.mock import Mock

import pytest

from meshrt.cluster.node.driver import Node
from meshrt.cluster.remote.failures import failure_in, failure_reply
from meshrt.cluster.remote.receiving import receive
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import Call, CallReply, CallStatus, Request
from meshrt.durable.continuity import routes
from meshrt.process.core.function_references import identified
from meshrt.process.core.process import Process
from meshrt.process.core.spawning import spawn
from meshrt.values.failure import Cause, Failure
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers


def answer_with(node: Node, peer: Any, status: CallStatus, text: str, value: object = None) -> None:
    """Make `peer` fail the next call that it receives."""

    def answer(me: Process) -> Steps:
        while not (calls := [sent for sent in peer.sent if isinstance(sent, Call | Request)]):
            yield me.yield_turn()
        receive(node, peer, [CallReply(calls[0].request, status, value, text)])

    spawn(answer)


@pytest.mark.parametrize(
    ("status", "nodes"), [(CallStatus.FAILED, ["peer"]), (CallStatus.INTERRUPTED, ["peer", "own"])]
)
def test_route_that_exits_with_shutdown_by_itself_does_not_run_again(
    status: CallStatus, nodes: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    called = []

    def test(me: Process, node: Node, _hung: Line, peer: Line) -> Steps:
        monkeypatch.setattr(routes, "rank_nodes", lambda *_: [peer.peer.name, "own@h:1"])
        answer_with(node, peer, status, "exit: shutdown")
        call: Callable[..., Generator[Any, Any, CallReply]] = routes.api.call

        def recording(me: Process, where: str, *arguments: Any) -> Generator[Any, Any, CallReply]:
            called.append("peer" if where == peer.peer.name else "own")
            return (yield from call(me, where, *arguments))

        monkeypatch.setattr(routes.api, "call", recording)
        assert (yield from routes._forward(me, "handler", 2, Mock())).status == 503

    function = identified(lambda *_: (), ("unknown", 3, "()", "()"))
    monkeypatch.setattr(routes, "_handle", function)
    monkeypatch.setattr(routes, "_is_offered", lambda *_: True)
    codec = Mock(request_to_wire=lambda _: (), request_key_header=lambda key: ("key", key))
    monkeypatch.setattr(routes, "http_codec", codec)
    with_peers(test)
    assert called == nodes


@pytest.mark.parametrize(
    ("status", "value", "text", "error"),
    [
        (CallStatus.FAILED, None, "refused: too deep", "NoReply(too deep)"),
        (CallStatus.BAD_ARGUMENT, None, "refused: unknown type", "Refused(unknown type)"),
        (CallStatus.FAILED, (Cause.EXITED.value, ""), "noproc", "Crashed(noproc)"),
        (CallStatus.FAILED, (Cause.REFUSED.value, "", "more"), "too long", "Refused(too long)"),
        (CallStatus.FAILED, (99, ""), "overloaded", "NoReply(overloaded)"),
    ],
)
def test_cause_of_a_reply_decides_the_error_of_a_service_call(
    status: CallStatus, value: object, text: str, error: str
) -> None:
    def test(me: Process, node: Node, _hung: Line, peer: Line) -> Steps:
        answer_with(node, peer, status, text, value)
        pid = node.pid(PidTriple(peer.peer.name, 7, 5))
        _, failure = yield from pid.call(me, ("Main.Till", "peek", "() -> Int"), (), 30_000)
        assert failure is not None and repr(failure.error) == error

    with_peers(test)


@pytest.mark.parametrize("cause", Cause)
def test_failure_survives_its_reply(cause: Cause) -> None:
    failure = Failure(cause, "refused: the text", "main.mpl:1 on a@h:1")
    assert failure_in(failure_reply(1, failure)) == failure
