"""Simulated service calls, which check that a call never overtakes earlier messages.

Every process acts as a service that replies with the number of messages it has received from the
caller. That must equal the number sent before the call, regardless of their sizes.
"""

from typing import TYPE_CHECKING, Any

from meshrt.cluster.state.session import Session
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import CallReply, CallStatus, Request
from tests.cluster_model.simulated_process import Violation

if TYPE_CHECKING:
    from tests.cluster_model.simulated_node import SimulatedNode

_EPSILON = 1e-6


class SimulatedServices:
    """The outgoing and incoming service calls of one node."""

    def __init__(self, node: SimulatedNode) -> None:
        self.outcomes: dict[str, int] = {}
        self._node = node

    def ask(self, number: int, pid: PidTriple, timeout: float) -> None:
        """Call the remote service `pid` from the local process `number`."""
        node = self._node
        session = node.cluster.session_with(pid)
        sent = 0 if session is None else node.sent(number, pid, session)
        end = node.now + timeout

        def begin(key: int) -> None:
            if session is None:
                node.resolve(key, CallReply(0, CallStatus.NO_CONNECTION, None, "noconnection"))
                return
            handler = ("Main.Store", "size", "() -> Int")
            request = Request(key, number, pid.number, pid.creation, *handler, ())
            node.send_call(session, request, end)

        def ended(reply: CallReply) -> None:
            self._check_outcome(pid, session, sent, end, reply)

        node.call(f"ask {pid}", begin, ended, number)

    def _check_outcome(
        self, pid: PidTriple, session: Session | None, sent: int, end: float, reply: CallReply
    ) -> None:
        node = self._node
        outcome = "answer" if reply.ok else reply.text
        self.outcomes[outcome] = self.outcomes.get(outcome, 0) + 1
        gone = session is None or node.cluster.session_with(pid) is not session
        fits = {
            "answer": reply.value == sent,
            "noproc": True,
            "timeout": node.now >= end - _EPSILON and not gone,
            "noconnection": gone,
        }.get(outcome, False)
        if not fits:
            raise Violation(f"{node}: the call to {pid} after {sent} messages returned {reply}")

    def serve(self, connection: Any, request: Request) -> None:
        """Reply to a call to a local process."""
        node, peer = self._node, connection.peer
        caller = PidTriple(peer.name, peer.creation, request.requester)
        if request.creation != node.creation or request.number not in node.processes:
            reply = CallReply(request.request, CallStatus.FAILED, None, "noproc")
        else:
            heard = node.heard(caller, request.number, connection)
            reply = CallReply(request.request, CallStatus.OK, heard, "")
        connection.send(reply, request.number)
