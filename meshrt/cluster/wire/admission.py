"""Admission control for connections that have not authenticated yet. It performs no I/O.

Two resources are shared fairly between source addresses:

* **Slots.** At most `MAX_PENDING_HANDSHAKES` connections are pending. One more evicts a connection
  from the largest group, as in longest queue drop (Suter et al., "Design considerations for
  supporting TCP with per-flow queueing", 1998). Connections are grouped by network, then by
  address, then by the stage of the handshake. A flood therefore evicts its own connections, however
  long a member's handshake takes. An address has no fixed quota, so many members can share one.
  Within an address, a handshake that has just started is evicted last. Otherwise a thousand clients
  behind one proxy would evict each other, and none would ever finish.
* **CPU time.** A token bucket limits the TLS handshakes that an address starts without
  authenticating. Each enclosing network has twice the rate of the level below it. An attacker gains
  little from changing addresses within a network, and one address cannot exhaust a network's rate.
"""

from collections import defaultdict
from dataclasses import dataclass
from enum import Enum, auto
from ipaddress import IPv6Address, ip_address
from math import inf
from typing import Final

MAX_PENDING_HANDSHAKES: Final = 64
"""The connections to a node that have not authenticated yet.

Limit (clusters, connections): The node closes one of them, from the IP network that has the most.
"""
HANDSHAKES_PER_SECOND: Final = 100
"""The TLS handshakes from one address that do not authenticate. A burst can have three times as
many.

Limit (clusters, per second): The node closes further connections from that address.

This is the sustained rate.
"""
BURST_SECONDS: Final = 3
"""A token bucket holds the tokens of this many seconds."""
GRACE_SECONDS: Final = 2.0
"""The time for which a TLS handshake has priority over the other connections of its address."""

_MAX_BUCKETS: Final = 4096


class _Stage(Enum):
    SILENT = auto()
    TLS = auto()
    COOKIE = auto()


@dataclass(slots=True)
class _Pending:
    prefixes: tuple[bytes, ...]
    stage: _Stage = _Stage.SILENT
    grace_until: float = -inf

    def group(self, depth: int) -> bytes | _Stage:
        return self.prefixes[depth] if depth < len(self.prefixes) else self.stage


class Admission[Key]:
    """The pending connections of one listener. The caller identifies each by a hashable key."""

    def __init__(self) -> None:
        self._pending: dict[Key, _Pending] = {}
        # For each prefix, the time at which its token bucket will be full again.
        self._full_at: dict[bytes, float] = {}

    def __len__(self) -> int:
        return len(self._pending)

    def add(self, key: Key, address: str, now: float) -> Key | None:
        """Add a connection from the IP address `address`. `now` is a monotonic time in seconds.

        Return the evicted connection, if any, which may be the new one. The caller must close it.
        """
        self._pending[key] = _Pending(_prefixes(address))
        if len(self._pending) <= MAX_PENDING_HANDSHAKES:
            return None
        evicted = self._choose_eviction(now)
        del self._pending[evicted]
        return evicted

    def start_tls(self, key: Key, now: float) -> bool:
        """Return whether a connection that has sent its first bytes may start the TLS handshake.

        `now` is a monotonic time in seconds. The connection must still be pending.
        """
        pending = self._pending[key]
        charged = {
            prefix: max(self._full_at.get(prefix, now), now) + cost
            for prefix, cost in _costs(pending)
        }
        if max(charged.values()) > now + BURST_SECONDS:
            return False
        if len(self._full_at) >= _MAX_BUCKETS:
            # This bounds the memory. Forgetting a bucket grants one more burst at most.
            self._full_at.clear()
        self._full_at |= charged
        pending.stage, pending.grace_until = _Stage.TLS, now + GRACE_SECONDS
        return True

    def finish_tls(self, key: Key) -> None:
        """Record that a connection has completed the TLS handshake, unless it has been evicted."""
        if key in self._pending:
            self._pending[key].stage = _Stage.COOKIE

    def remove(self, key: Key, *, authenticated: bool) -> None:
        """Free the slot of a connection. An authenticated one does not count towards the rate."""
        pending = self._pending.pop(key, None)
        if pending is not None and authenticated:
            for prefix, cost in _costs(pending):
                if prefix in self._full_at:
                    self._full_at[prefix] -= cost

    def _choose_eviction(self, now: float) -> Key:
        """Return the oldest connection of the largest group. The older group loses a tie."""
        keys = list(self._pending)
        depth = 0
        while depth <= (address_depth := len(self._pending[keys[0]].prefixes)):
            if depth == address_depth:
                keys = [key for key in keys if self._pending[key].grace_until <= now] or keys
            groups: defaultdict[bytes | _Stage, list[Key]] = defaultdict(list)
            for key in keys:
                groups[self._pending[key].group(depth)].append(key)
            keys = max(groups.values(), key=len)
            depth += 1
        return keys[0]


def _prefixes(address: str) -> tuple[bytes, ...]:
    """Return the /24 and /32 prefixes of an IPv4 address, or the /48, /64 and /128 of IPv6."""
    parsed = ip_address(address)
    if isinstance(parsed, IPv6Address) and parsed.ipv4_mapped is not None:
        parsed = parsed.ipv4_mapped
    lengths = (24, 32) if parsed.version == 4 else (48, 64, 128)
    return tuple(parsed.packed[: bits // 8] for bits in lengths)


def _costs(pending: _Pending) -> list[tuple[bytes, float]]:
    """Return each prefix of a connection, with the seconds in which its bucket gains one token."""
    return [
        (prefix, 1 / (HANDSHAKES_PER_SECOND << level))
        for level, prefix in enumerate(reversed(pending.prefixes))
    ]
