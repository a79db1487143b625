"""The ids of a key's finished requests, with their digests and replies.

A key keeps its last `MAX_IDS` ids, and all *young* ones, which are less than `YOUNG_SECONDS` old.
It never drops a young id to make room. At `MAX_BYTES` the table is full, and the key refuses new
ids instead.

Replies are kept in serialized form. Their size is then known, and a build that cannot read one can
still take the key. They use the room that the ids leave. Beyond that, the oldest replies are
dropped but their ids stay, so a repetition fails instead of running again.

A table can have more than 100,000 ids, so each has a single `bytes` as its *record*: `_HEAD`, the
digest, and any reply. The time in a record counts from the table's *origin*. An image has the age
of the origin, so a move rewrites no record, and does not depend on the clocks of the two nodes.
"""

from dataclasses import dataclass
from operator import itemgetter
from struct import Struct
from time import monotonic
from typing import Final

import msgpack

from meshrt.cluster.terms.digest import HASH_SIZE, MIN_DIGEST_SIZE
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer

MAX_IDS: Final = 1000
"""The `id:` values that a key remembers beyond five minutes. It also keeps at least this many
calls with an id open for a later reply after their callers have left. It keeps the newest ones.

Limit (sharded services, ids): A request with a forgotten id runs again. The repetition of a call
that is no longer open fails.
"""

YOUNG_SECONDS: Final = 300
"""The time for which a key remembers every id, also after a deletion or an idle stop.

Limit (sharded services, seconds): The key may forget the id, and a repeated request then runs
again.

This must exceed the 120 seconds for which `post` in `watch.js` retries.
"""

MAX_BYTES: Final = 8 << 20
"""The total size of the `id:` values that one key remembers. Each counts its length plus 42 bytes,
or plus at least 82 if the arguments have optional fields.

Limit (sharded services, bytes): The key refuses new ids until old ones expire. About 107,000 UUIDs
fit, which is 350 requests per second.

A full table of UUIDs takes 22 MB of memory, and one of shorter ids up to 32 MB. In an image it has
9.4 MB.
"""

REPLY_BYTES: Final = 1 << 20
"""The reply that a key keeps for a repeated call with an `id:`, and the total of such replies after
five minutes. Until then, they share the limit on the size of its ids.

Limit (sharded services, bytes): The key forgets that reply, or the oldest ones. A repetition of
such a call fails, and does not run again.

A key whose table is larger does not become dormant.
"""

# The seconds from the origin to the end of the request, and the length of the digest.
_HEAD: Final = Struct("<dH")
# The seconds between two trims of a table that gets no requests.
_TRIM_INTERVAL: Final = 60


@dataclass(slots=True)
class KnownIds:
    """A table in an image. `origin` is a monotonic time, and `data` has the ids and the records."""

    origin: float
    data: bytes

    def unpack(self) -> dict[str, bytes]:
        """Return the record of each id, oldest first. Raises ValueError if `data` is malformed."""
        match msgpack.unpackb(self.data, unicode_errors="surrogatepass"):
            case [list(ids), list(records)] if {*map(type, ids)} == {str}:
                if {*map(type, records)} == {bytes} and min(map(len, records)) > _HEAD.size:
                    return dict(zip(ids, records, strict=True))
        raise ValueError("invalid request ids")


class FinishedIds:
    """The table of one key. `add` and the lookups take amortized constant time.

    Attributes:
        id_bytes: The size of the ids and their records, without the replies.
        reply_bytes: The size of the replies.
    """

    __slots__ = (
        *("_first", "_first_reply", "_order", "_origin", "_records", "_timer"),
        *("id_bytes", "reply_bytes"),
    )

    def __init__(self, known: KnownIds | None = None) -> None:
        self._origin = monotonic() if known is None else known.origin
        self._records = {} if known is None else known.unpack()
        # A dict finds its first entry only by skipping all deleted ones, and an empty deque takes
        # 760 bytes. So this list has the ids from the index `_first` on, oldest first.
        self._order = [*self._records]
        # No id before the index `_first_reply` has a reply.
        self._first = self._first_reply = self.id_bytes = self.reply_bytes = 0
        self._timer: Timer | None = None
        if records := self._records.values():
            digests: int = sum(map(itemgetter(1), map(_HEAD.unpack_from, records)))
            fixed = len(records) * _HEAD.size + digests
            self.id_bytes = _text_size("".join(self._order)) + fixed
            self.reply_bytes = sum(map(len, records)) - fixed
            self._trim()

    def __len__(self) -> int:
        return len(self._records)

    @property
    def has_young(self) -> bool:
        """Whether the newest id is young."""
        return bool(self._records) and self._is_young(self._order[-1])

    @property
    def last_use(self) -> float:
        """The monotonic time of the newest id. The table must not be empty."""
        seconds: float = _HEAD.unpack_from(self._records[self._order[-1]])[0]
        return self._origin + seconds

    def has_room(self, reserved: int = 0) -> bool:
        """Return whether the table takes a new id after `reserved` further bytes."""
        if self.id_bytes + reserved >= MAX_BYTES:
            self._trim()
        return self.id_bytes + reserved < MAX_BYTES

    def digest_of(self, id_: str) -> bytes | None:
        """Return the digest of the request with an id, or None if the id is unknown."""
        if (record := self._records.get(id_)) is None:
            return None
        digest = record[_HEAD.size : _reply_start(record)]
        return 2 * digest[:HASH_SIZE] + digest if len(digest) < MIN_DIGEST_SIZE else digest

    def reply_of(self, id_: str) -> bytes | None:
        """Return the serialized reply of a known id, or None if the table does not have it."""
        record = self._records[id_]
        return record[_reply_start(record) :] or None

    def add(self, id_: str, digest: bytes, reply: bytes | None) -> None:
        """Record a new id, even if the table is full.

        `digest` is a `content_digest`, followed by the hash of the handler's signature.
        """
        if digest[:-HASH_SIZE] == 3 * digest[:HASH_SIZE]:
            # The three hashes are equal unless the arguments have optional fields.
            digest = digest[2 * HASH_SIZE :]
        if reply is None or len(reply) > REPLY_BYTES:
            reply = b""
        self._records[id_] = _HEAD.pack(monotonic() - self._origin, len(digest)) + digest + reply
        self._order.append(id_)
        self.id_bytes += _text_size(id_) + _HEAD.size + len(digest)
        self.reply_bytes += len(reply)
        self._trim()

    def forget(self, id_: str) -> None:
        """Remove an id, if it is known. The cost is linear in the number of newer ids."""
        if id_ in self._records:
            order = self._order
            index = next(at for at in reversed(range(len(order))) if order[at] == id_)
            self._remove(order.pop(index))
            self._first_reply = min(self._first_reply, index)

    def capture(self) -> KnownIds:
        """Return the table for an image. It must not be empty."""
        columns = [*self._records], [*self._records.values()]
        return KnownIds(self._origin, msgpack.packb(columns, unicode_errors="surrogatepass"))

    def close(self) -> None:
        """Cancel the timer, which would keep the table in memory."""
        if self._timer is not None:
            scheduler.timers.cancel(self._timer)
            self._timer = None

    def _is_young(self, id_: str) -> bool:
        seconds: float = _HEAD.unpack_from(self._records[id_])[0]
        return monotonic() - self._origin - seconds < YOUNG_SECONDS

    def _remove(self, id_: str) -> None:
        record = self._records.pop(id_)
        start = _reply_start(record)
        self.id_bytes -= _text_size(id_) + start
        self.reply_bytes -= len(record) - start

    def _trim(self) -> None:
        """Drop the ids and the replies that the key need not keep."""
        if len(self._records) <= MAX_IDS and self.reply_bytes <= REPLY_BYTES:
            return
        self._trim_ids()
        self._trim_replies()
        if self._timer is None:
            self._timer = scheduler.timers.start(monotonic() + _TRIM_INTERVAL, self._on_timer)
            scheduler.wake()

    def _on_timer(self, _timer: Timer) -> None:
        self._timer = None
        self._trim()

    def _trim_ids(self) -> None:
        while len(self._records) > MAX_IDS and not self._is_young(self._order[self._first]):
            self._remove(self._order[self._first])
            self._first += 1
        self._first_reply = max(self._first_reply, self._first)
        if self._first > len(self._records):
            del self._order[: self._first]
            self._first, self._first_reply = 0, self._first_reply - self._first
            # A dict does not shrink when entries are deleted.
            self._records = {**self._records}

    def _trim_replies(self) -> None:
        while self.reply_bytes > REPLY_BYTES and self._first_reply < len(self._order):
            id_ = self._order[self._first_reply]
            if self.id_bytes + self.reply_bytes <= MAX_BYTES and self._is_young(id_):
                return
            record = self._records[id_]
            start = _reply_start(record)
            self._records[id_] = record[:start]
            self.reply_bytes -= len(record) - start
            self._first_reply += 1


def _reply_start(record: bytes) -> int:
    digest_size: int = _HEAD.unpack_from(record)[1]
    return _HEAD.size + digest_size


def _text_size(text: str) -> int:
    return len(text) if text.isascii() else len(text.encode(errors="surrogatepass"))
