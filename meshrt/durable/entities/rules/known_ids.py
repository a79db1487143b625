"""A filter of the `id:` values of busy entities, which saves the read for a new one.

A request with an `id:` must wait for a read of that id, although nearly every id is new. Only an
entity's owner inserts its ids. The owner can therefore read all of them once, and add each further
one when its request arrives. An id that is not in the filter then has no row.

The filter is a Bloom filter with one hash function (Bloom, "Space/Time Trade-offs in Hash Coding
with Allowable Errors", 1970), which all entities share. A false positive only costs the usual read.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Final
from zlib import crc32

from meshrt.durable.entities.rules.activation import Activation

SCAN_IDS: Final = 1000
"""The number of stored ids in one page of a scan."""

# The requests after which an entity gets a further page. A scan thus never costs much more than
# the reads of single ids, however many ids are stored and however soon the entity leaves.
_REQUESTS_PER_PAGE: Final = 64

# The maximum number of entities whose requests are counted.
_MAX_COUNTED: Final = 4096

# The size of the filter, and the number of ids at which it starts again without the expired ones.
_BITS: Final = 1 << 24
_MAX_IDS: Final = _BITS // 4


@dataclass(slots=True, eq=False, repr=False)
class IdScan:
    """The search for the stored ids of `entity`. `after` is the last one that it has found."""

    entity: Activation
    after: bytes | None = None
    is_complete: bool = False


class KnownIds:
    """The filter of one member. The knowledge about an entity ends with its activation.

    Attributes:
        due: The scans that may read their next page.
    """

    def __init__(self) -> None:
        self.due: dict[Activation, IdScan] = {}
        self._scans: dict[Activation, IdScan] = {}
        self._requests: dict[Activation, int] = {}
        self._bits = bytearray()
        self._count = 0

    def is_new(self, entity: Activation, id_: bytes) -> bool:
        """Take the id of a request, and return whether the store is known not to have it.

        `entity.ids` must have the id already.
        """
        if self._count >= _MAX_IDS:
            self._scans = {}
            self.due = {}
            self._bits = bytearray()
            self._count = 0
        scan = self._scans.get(entity)
        if scan is not None:
            is_unseen = self._add(entity, (id_,))
            if scan.is_complete:
                return is_unseen
        requests = self._requests.pop(entity, 0) + 1
        # Until the state is loaded, the previous owner may still be committing a turn.
        if requests < _REQUESTS_PER_PAGE or entity.state is None:
            if len(self._requests) >= _MAX_COUNTED:
                self._requests = {}
            self._requests[entity] = requests
        elif scan is not None:
            self.due[entity] = scan
        else:
            self._bits = self._bits or bytearray(_BITS // 8)
            self.due[entity] = self._scans[entity] = IdScan(entity)
            # These may be committed after the scan has passed them.
            self._add(entity, entity.ids or ())
        return False

    def next_scan(self) -> IdScan:
        """Remove a scan from `due`, and return it. After a failure, it becomes due again later."""
        return self.due.pop(next(iter(self.due)))

    def on_scanned(self, scan: IdScan, ids: Sequence[bytes]) -> None:
        """Take the result of `Store.request_ids`."""
        if self._scans.get(scan.entity) is scan:
            self._add(scan.entity, ids)
            scan.is_complete = len(ids) < SCAN_IDS
            scan.after = ids[-1] if ids else scan.after

    def forget(self, entity: Activation) -> None:
        """Drop the knowledge about an entity, because another member may own it next."""
        self._requests.pop(entity, None)
        self._scans.pop(entity, None)
        self.due.pop(entity, None)

    def _add(self, entity: Activation, ids: Iterable[bytes]) -> bool:
        """Add ids to the filter, and return whether it has lacked one of them."""
        name, key = entity.address
        seed = crc32(key, crc32(name.encode()))
        bits = self._bits
        before = self._count
        for id_ in ids:
            index, bit = divmod(crc32(id_, seed) % _BITS, 8)
            if not bits[index] >> bit & 1:
                bits[index] |= 1 << bit
                self._count += 1
        return self._count > before
