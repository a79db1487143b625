"""Simulated remote function calls, and checks of their guarantees.

Each call passes a unique ID, which the function returns. A call executes at most once and has
exactly one outcome: its own ID, the function's panic or exit reason, `timeout` after its deadline,
or `noconnection` if its session was closed.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Literal

from meshrt.cluster.state.session import Session
from meshrt.cluster.wire.connection import Connection
from meshrt.cluster.wire.messages import Call, CallReply, CallStatus, WireReason
from tests.cluster_model.simulated_process import Violation

if TYPE_CHECKING:
    from tests.cluster_model.simulated_node import SimulatedNode

Behaviour = Literal["returns", "fails", "stays"]
_NORMAL = WireReason("normal", "normal")
_EPSILON = 1e-6

CallId = tuple[str, int, int]
"""A unique call ID: the caller's node name, that node's creation, and a sequence number."""


@dataclass(frozen=True, slots=True)
class RunningCall:
    """A call that is executing on this node: its connection, request ID and return value."""

    connection: Connection | None
    request: int
    result: CallId


class SimulatedCalls:
    """The outgoing and incoming function calls of one node."""

    def __init__(self, node: SimulatedNode) -> None:
        self.outcomes: dict[str, int] = {}
        self._node = node
        self._made = 0
        self._known: set[CallId] = set()
        self._running: dict[int, RunningCall] = {}

    # ----------------------------------------------------------------------- caller side

    def call(
        self, number: int, at: str, behaviour: Behaviour, delay: float = 0.0, timeout: float = 1.0
    ) -> None:
        """Call a function on the node `at` from the local process `number`.

        After `delay` seconds, the function returns or panics, as `behaviour` specifies. With
        "stays", it never finishes.
        """
        node = self._node
        self._made += 1
        call: CallId = (node.name, node.creation, self._made)
        session = node.cluster.sessions.find(at)
        began = node.now

        def ended(reply: CallReply) -> None:
            self._check_outcome(at, call, session, began + timeout, reply)

        def begin(key: int) -> None:
            if session is None and not (node.cluster.is_started and at == node.name):
                node.resolve(key, CallReply(0, CallStatus.NO_CONNECTION, None, "noconnection"))
                return
            message = Call(key, number, "f", 3, "()", "()", (call, behaviour, delay))
            node.send_call(session, message, began + timeout)

        node.call(f"call at {at}", begin, ended, number)

    def _check_outcome(
        self, at: str, call: CallId, session: Session | None, end: float, reply: CallReply
    ) -> None:
        node = self._node
        outcome = "result" if reply.ok else reply.text
        self.outcomes[outcome] = self.outcomes.get(outcome, 0) + 1
        here = at == node.name
        gone = not here and (session is None or node.cluster.sessions.find(at) is not session)
        fits = {
            "result": reply.value == call,
            # Closing a session must fail its pending calls immediately, not by timeout.
            "timeout": node.now >= end - _EPSILON and not gone,
            "noconnection": gone,
            "panic: it fails": True,
        }.get(outcome, outcome.startswith("exit: "))
        if not fits:
            raise Violation(f"{node}: the call {call} at {at} returned {reply}")

    # ----------------------------------------------------------------------- callee side

    def start(self, connection: Connection | None, message: Call) -> None:
        """Start executing an incoming call."""
        node = self._node
        call, behaviour, delay = message.args
        if call in self._known:
            raise Violation(f"{node} executed the call {call} twice")
        self._known.add(call)
        process = node.spawn(trap=False)
        self._running[process.number] = RunningCall(connection, message.request, call)
        if behaviour != "stays":
            node.later(delay, lambda: self._finish(process.number, behaviour))

    def _finish(self, number: int, behaviour: str) -> None:
        running = self._running.pop(number, None)
        if running is None:
            return
        if behaviour == "returns":
            self._answer(number, running, True, running.result, "")
        else:
            self._answer(number, running, False, None, "panic: it fails")
        self._node.exit(number, _NORMAL)

    def process_exited(self, number: int, reason: WireReason) -> None:
        """Handle the exit of a local process, and fail the call that it was executing, if any."""
        running = self._running.pop(number, None)
        if running is not None:
            self._answer(number, running, False, None, f"exit: {reason.text}")

    def _answer(self, number: int, running: RunningCall, ok: bool, value: Any, text: str) -> None:
        reply = CallReply(running.request, CallStatus.OK if ok else CallStatus.FAILED, value, text)
        if running.connection is not None:
            running.connection.send(reply, number)
        elif self._node.cluster.calls.finish(None, reply.request):
            self._node.resolve(reply.request, reply)
