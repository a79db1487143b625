"""Handshakes between simulated nodes, using the real state machines and a deadline."""

from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import TYPE_CHECKING

from meshrt.cluster.formation.discovery_task import PROOF_TIME
from meshrt.cluster.formation.handshake_errors import outcome_of_rejection, rejection_for
from meshrt.cluster.state.effects import Dial
from meshrt.cluster.state.session import Outcome
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.dialling import EXTENSION
from meshrt.cluster.wire.handshake import (
    Acceptor,
    Established,
    HandshakeFailed,
    Hello,
    Initiator,
    Refused,
)
from meshrt.cluster.wire.handshake import Rejection as WireRefusal
from tests.cluster_model.simulated_network import Stream

if TYPE_CHECKING:
    from tests.cluster_model.simulated_node import SimulatedNode


class Handshake(ABC):
    """One side of a handshake. Its deadline is extended once the peer has answered."""

    def __init__(self, node: SimulatedNode, stream: Stream, machine: Acceptor | Initiator) -> None:
        self._node = node
        self._stream = stream
        self._machine = machine
        self._over = False
        node.streams[stream] = None
        stream.gate = node.when_awake
        stream.on_data = self._receive
        stream.on_end = self._abort
        self._has_answered = False
        node.later(node.settings.connect_time, self._time_out)

    def _time_out(self) -> None:
        if not self._has_answered:
            self._abort("timed out")
        elif not self._over:
            extension = EXTENSION * self._node.settings.connect_time
            self._node.later(extension, lambda: self._abort("timed out"))

    def _receive(self, data: bytes) -> None:
        if self._over:
            return
        self._has_answered = True
        try:
            events = self._machine.receive(data)
        except HandshakeFailed as failure:
            self._abort(str(failure))
            return
        for event in events:
            self._on_event(event)
        if not self._over:
            self._stream.send(self._machine.data_to_send())

    def _established(self, event: Established) -> None:
        self._stream.send(self._machine.data_to_send())
        self._over = True
        self._node.connected(self._stream, event)

    @abstractmethod
    def _on_event(self, event: Hello | Refused | Established) -> None:
        """Handle an event from the handshake state machine."""

    def _abort(self, reason: str) -> None:
        if not self._over:
            self._over = True
            self._node.streams.pop(self._stream)
            self._stream.close()


class Accepting(Handshake):
    def __init__(self, node: SimulatedNode, stream: Stream) -> None:
        machine = Acceptor(node.identity, node.certificate, confirm=self._confirm)
        self._acceptor = machine
        super().__init__(node, stream, machine)

    def _on_event(self, event: Hello | Refused | Established) -> None:
        if isinstance(event, Established):
            self._established(event)
        elif isinstance(event, Hello):
            peer = event.peer
            rejection = rejection_for(
                self._node.cluster.sessions.admit(peer.name, peer.creation), self._node.name
            )
            if rejection is None:
                self._acceptor.accept()
            else:
                self._refused(self._acceptor.refuse(*rejection))
        else:
            self._refused(event)

    def _confirm(self, peer: PeerInfo) -> tuple[WireRefusal, str] | None:
        rejection = self._node.cluster.confirm(peer.name, peer.creation, self._node.now)
        self._node.flush()
        return rejection_for(rejection, self._node.name)

    def _refused(self, event: Refused) -> None:
        self._stream.send(self._machine.data_to_send())
        self._stream.end_sending()
        self._stream.vanish()
        self._over = True
        self._node.streams.pop(self._stream)


class Dialling(Handshake):
    def __init__(
        self,
        node: SimulatedNode,
        stream: Stream,
        certificate: bytes,
        dial: Dial,
        fail: Callable[[Outcome, str], None],
    ) -> None:
        def inspect(peer: PeerInfo) -> str | None:
            is_needed = node.cluster.dial_answered(dial.name, peer.creation, dial.attempt)
            return None if is_needed else "no connection is needed"

        machine = Initiator(node.identity, certificate, dial.name, inspect=inspect)
        super().__init__(node, stream, machine)
        self._fail = fail
        machine.start()
        stream.send(machine.data_to_send())

    def _on_event(self, event: Hello | Refused | Established) -> None:
        if isinstance(event, Established):
            self._established(event)
        elif isinstance(event, Refused):
            super()._abort(event.text)
            self._fail(outcome_of_rejection(event.reason), event.text)

    def _abort(self, reason: str) -> None:
        if not self._over:
            super()._abort(reason)
            self._fail(Outcome.REFUSED, reason)


class Discovering(Handshake):
    """An outgoing handshake to a discovered address, where the peer's name is not yet known."""

    def __init__(self, node: SimulatedNode, stream: Stream, certificate: bytes) -> None:
        self._started_at = node.now
        self._met: list[tuple[str, int]] = []
        machine = Initiator(node.identity, certificate, None, inspect=self._inspect)
        super().__init__(node, stream, machine)
        machine.start()
        stream.send(machine.data_to_send())

    def _inspect(self, peer: PeerInfo) -> str | None:
        attempt = self._node.cluster.meet(peer.name, peer.creation, self._node.now)
        if attempt is None:
            return "already connected"
        self._met.append((peer.name, attempt))
        proof_time = max(PROOF_TIME, 2 * (self._node.now - self._started_at))
        self._node.later(proof_time, lambda: self._abort("no proof"))
        return None

    def _on_event(self, event: Hello | Refused | Established) -> None:
        if isinstance(event, Established):
            self._established(event)
        elif isinstance(event, Refused):
            self._end(outcome_of_rejection(event.reason), event.text)

    def _abort(self, reason: str) -> None:
        self._end(Outcome.REFUSED, reason)

    def _end(self, outcome: Outcome, text: str) -> None:
        if not self._over:
            super()._abort(text)
            for name, attempt in self._met:
                self._node.cluster.sessions.dial_failed(
                    name, attempt, outcome, text, self._node.now
                )
            self._node.flush()
