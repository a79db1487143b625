"""Deduplication of retries: the replies that an entity stores with its state.

For each calling member, the entity keeps a floor and the replies of changing turns from the floor
up. The caller raises the floor once it no longer awaits a reply, so no clock is needed. This is the
scheme of RIFL (Lee et al., "Implementing Linearizability at Large Scale and Low Latency", 2015).
"""

from __future__ import annotations

from collections.abc import Container
from typing import Any, Final

import msgpack

from meshrt.entities.rules.protocol import Request
from meshrt.entities.rules.serialization import UnreadableState

# `msgpack.packb` would allocate a large buffer for each row.
_pack: Final = msgpack.Packer().pack

MAX_RETAINED_BYTES: Final = 16 << 20
"""The bytes of kept replies at which an entity is overloaded for the member that awaits them."""


class Replies:
    """The kept replies of one entity, read from the result of `encode`.

    Raises `UnreadableState` if `data` is corrupt.
    """

    __slots__ = ("_callers", "_size")

    def __init__(self, data: bytes = b"") -> None:
        # Maps a member to a list of its floor and its replies by number.
        self._callers: dict[int, list[Any]] = _decode(data) if data else {}
        self._size = len(data)

    def is_obsolete(self, request: Request) -> bool:
        """Raise the caller's floor, and return whether `request` is below it."""
        caller = self._callers.get(request.member)
        if caller is None:
            return False
        caller[0] = floor = max(caller[0], request.floor)
        return bool(request.number < floor)

    def find(self, request: Request) -> bytes | None:
        """Return the reply if an earlier attempt of `request` has taken effect."""
        caller = self._callers.get(request.member)
        return None if caller is None else caller[1].get(request.number)

    def is_full(self, request: Request) -> bool:
        """Return whether the caller must receive some replies before more are kept for it."""
        if self._size < MAX_RETAINED_BYTES or request.member not in self._callers:
            return False
        floor, replies = self._callers[request.member]
        return sum(len(reply) for n, reply in replies.items() if n >= floor) >= MAX_RETAINED_BYTES

    def add(self, request: Request, reply: bytes) -> None:
        """Keep the reply of a turn that has taken effect."""
        self._callers.setdefault(request.member, [request.floor, {}])[1][request.number] = reply

    def remove(self, request: Request) -> None:
        """Undo `add` for a turn that is rolled back."""
        # A commit that failed has dropped the replies of former members.
        if request.member in self._callers:
            self._callers[request.member][1].pop(request.number, None)

    def encode(self, members: Container[int]) -> bytes:
        """Drop the replies below the floors and those of former members, and serialize the rest."""
        if not self._callers:
            return b""
        self._callers = {
            member: [floor, {n: reply for n, reply in replies.items() if n >= floor}]
            for member, (floor, replies) in self._callers.items()
            if member in members
        }
        data: bytes = _pack(self._callers)
        self._size = len(data)
        return data


def _decode(data: bytes) -> dict[int, list[Any]]:
    try:
        callers: dict[int, list[Any]] = msgpack.unpackb(data, strict_map_key=False)
        if all(
            type(floor) is int
            and all((type(n), type(r)) == (int, bytes) for n, r in replies.items())
            for floor, replies in callers.values()
        ):
            return callers
    except (ValueError, TypeError, AttributeError, msgpack.UnpackException):
        pass
    raise UnreadableState("its kept replies are corrupt")
