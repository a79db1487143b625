"""Services on simulated nodes: every process is one, and tells whoever asks how many messages it
has got from him. That must be all that he had sent before, of whatever length.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from meshrt.node.state.session import Session
from meshrt.node.wire.messages import CallReply, PidTriple, Request
from tests.simulation.simulated_process import Violation

if TYPE_CHECKING:
    from tests.simulation.simulated_node import SimulatedNode

_TRIFLE = 1e-6


class SimulatedServices:
    """What the processes of one node ask, and what they are asked."""

    def __init__(self, node: SimulatedNode) -> None:
        self.outcomes: dict[str, int] = {}
        self._node = node

    def ask(self, number: int, pid: PidTriple, patience: float) -> None:
        """The local process `number` asks the process `pid` of another node."""
        node = self._node
        session = node.cluster.session_with(pid)
        sent = 0 if session is None else node.sent(number, pid, session)
        end = node.now + patience
        node.call(
            f"ask {pid}",
            lambda key: node.cluster.ask(
                key, pid, number, ("Main.Store", "size", "() -> Int"), (), patience, node.now
            ),
            lambda reply: self._judge(pid, session, sent, end, reply),
            number,
        )

    def _judge(
        self, pid: PidTriple, session: Session | None, sent: int, end: float, reply: CallReply
    ) -> None:
        node = self._node
        outcome = "answer" if reply.ok else reply.text
        self.outcomes[outcome] = self.outcomes.get(outcome, 0) + 1
        gone = session is None or node.cluster.session_with(pid) is not session
        fits = {
            "answer": reply.value == sent,
            "noproc": True,
            "timeout": node.now >= end - _TRIFLE and not gone,
            "noconnection": gone,
        }.get(outcome, False)
        if not fits:
            raise Violation(f"{node}: {pid} was asked after {sent} messages and gave {reply}")

    def serve(self, connection: Any, request: Request) -> None:
        """A process of this node is asked."""
        node, peer = self._node, connection.peer
        asker = PidTriple(peer.name, peer.creation, request.requester)
        if request.creation != node.creation or request.number not in node.processes:
            reply = CallReply(request.request, False, None, "noproc")
        else:
            heard = node.heard(asker, request.number, connection)
            reply = CallReply(request.request, True, heard, "")
        connection.send(reply, request.number)
