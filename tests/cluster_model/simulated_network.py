"""A deterministic in-memory network with a virtual clock: byte streams between named hosts.

A `Wire` is one direction of a TCP connection. Data arrives in order, after a delay. While a
direction is blocked, its data is held and delivered later, which models TCP retransmission. Neither
endpoint is notified of the outage. EOF and reset are delivered like data, and a reset may discard
the data in flight.

This module does not depend on nodes. All randomness comes from `rng`, so a seed replays exactly.
"""

import heapq
import random
from collections import deque
from collections.abc import Callable
from itertools import count
from typing import Literal

Action = Callable[[], None]


class Clock:
    """A virtual clock, in seconds, with a queue of scheduled actions."""

    def __init__(self) -> None:
        self.now = 1000.0
        self._due: list[tuple[float, int, Action]] = []
        self._order = count()

    def after(self, delay: float, action: Action) -> None:
        """Schedule `action` in `delay` seconds. Simultaneous actions run in FIFO order."""
        heapq.heappush(self._due, (self.now + delay, next(self._order), action))

    def run_until(self, end: float) -> None:
        """Run all actions that are due by `end`, and advance the clock to `end`."""
        due = self._due
        while due and due[0][0] <= end:
            self.now, _, action = heapq.heappop(due)
            action()
        self.now = end


class Wire:
    """One direction of a connection, from the host `source` to the host `target`."""

    def __init__(self, network: Network, source: str, target: str) -> None:
        self.source = source
        self.target = target
        self.receiver: Stream | None = None
        self._network = network
        self._in_flight: deque[tuple[float, bytes | Literal["end", "reset"]]] = deque()
        self._last_arrival = 0.0

    def put(self, item: bytes | Literal["end", "reset"]) -> None:
        """Send data, an EOF ("end") or a reset."""
        network = self._network
        if item == "reset" and network.rng.random() < 0.5:
            self._in_flight.clear()
        now = network.clock.now
        arrival = max(now + network.delay(), self._last_arrival)
        self._last_arrival = arrival
        self._in_flight.append((arrival, item))
        network.clock.after(arrival - now, self.advance)

    def advance(self) -> None:
        """Deliver the items that are due, unless this direction is blocked."""
        network = self._network
        while self._in_flight and self._in_flight[0][0] <= network.clock.now:
            if network.blocked(self.source, self.target):
                return
            _, item = self._in_flight.popleft()
            if self.receiver is not None:
                self.receiver.arrive(item)


class Stream:
    """One endpoint of a connection.

    Incoming items invoke `on_data` or `on_end`. Each invocation is passed to `gate`, which may
    defer it.
    """

    def __init__(self, outgoing: Wire, incoming: Wire, serial: int) -> None:
        self.serial = serial
        self.on_data: Callable[[bytes], None] = lambda data: None
        self.on_end: Callable[[str], None] = lambda reason: None
        self.gate: Callable[[Action], None] = lambda action: action()
        self.closed = False
        self._ended = False
        self._out = outgoing
        incoming.receiver = self

    def send(self, data: bytes) -> None:
        """Send bytes. Do nothing if this endpoint is closed or has sent EOF."""
        if not self.closed and not self._ended:
            self._out.put(data)

    def end_sending(self) -> None:
        """Send EOF. The endpoint can still receive data."""
        if not self._ended:
            self._ended = True
            self._out.put("end")

    def close(self) -> None:
        """Close the endpoint, and send a reset to the peer."""
        if not self.closed:
            self.closed = True
            self._out.put("reset")

    def vanish(self) -> None:
        """Close the endpoint without notifying the peer, as if the host had lost power."""
        self.closed = True

    def arrive(self, item: bytes | Literal["end", "reset"]) -> None:
        """Handle an item from the wire. Data for a closed endpoint triggers a reset."""
        if not self.closed:
            self.gate(lambda: self._take(item))
        elif isinstance(item, bytes):
            self._out.put("reset")

    def _take(self, item: bytes | Literal["end", "reset"]) -> None:
        if self.closed:
            return
        if item == "end":
            self.on_end("closed by the peer")
        elif item == "reset":
            self.on_end("connection reset")
        elif isinstance(item, bytes):
            self.on_data(item)


class Network:
    """The simulated network between all hosts.

    Attributes:
        latency: The mean one-way delay, in seconds.
        lag: A multiplier for `latency`.
        loss: The fraction of packets that need retransmission.
        messages: The number of messages that nodes have sent, excluding heartbeats.
        bytes: The total size of those messages.
    """

    def __init__(self, seed: int, latency: float = 0.01) -> None:
        self.clock = Clock()
        self.rng = random.Random(seed)
        self.latency = latency
        self.lag = 1.0
        self.loss = 0.02
        self.messages = 0
        self.bytes = 0
        self._blocked: set[tuple[str, str]] = set()
        self._wires: list[Wire] = []
        self._serials = count(1)

    def delay(self) -> float:
        """Return a random delay for the next packet, including an occasional retransmission."""
        delay = self.latency * self.lag * (0.5 + self.rng.random())
        return delay + 0.2 if self.rng.random() < self.loss else delay

    def blocked(self, source: str, target: str) -> bool:
        """Return whether traffic from `source` to `target` is blocked."""
        return (source, target) in self._blocked

    def reachable(self, one: str, other: str) -> bool:
        """Return whether the two hosts can establish a connection."""
        return not self.blocked(one, other) and not self.blocked(other, one)

    def block(self, source: str, target: str) -> None:
        """Block all traffic from `source` to `target`."""
        self._blocked.add((source, target))

    def cut(self, one: str, other: str) -> None:
        """Block both directions."""
        self.block(one, other)
        self.block(other, one)

    def heal(self) -> None:
        """Unblock all traffic, and deliver the data that was held."""
        self._blocked.clear()
        for wire in self._wires:
            wire.advance()

    def connect(self, one: str, other: str) -> tuple[Stream, Stream]:
        """Create a connection, and return its endpoints at `one` and at `other`."""
        there, back = Wire(self, one, other), Wire(self, other, one)
        self._wires += [there, back]
        serial = next(self._serials)
        return Stream(there, back, serial), Stream(back, there, serial)
