"""DNS discovery: the rules for choosing which addresses of a seed to dial.

A seed is a DNS name that resolves to the addresses of all members, such as a headless service or a
container group. An address does not reveal the node's name, so it is dialled without an expected
name. The result is cached: either the name of the node at that address, or the fact that the
address is this node's own.

An address that rejects the dial as already connected is skipped until a session is lost or
`SKIP_LOOKUPS` lookups have passed. It must be retried eventually, because the peer's connection
may be half-open.
"""

from collections.abc import Collection, Iterable

SKIP_LOOKUPS = 10
"""The number of lookups for which an address is skipped after it reports "already connected"."""

MAX_ADDRESSES = 1024
"""The addresses of a discovery seed.

Limit (clusters, addresses): The others are ignored.
"""


class Discovery:
    """The cached results of dialling a seed's addresses."""

    def __init__(self) -> None:
        self._addresses: list[str] = []
        self._own_addresses: set[str] = set()
        self._foreign_addresses: set[str] = set()
        self._names: dict[str, str] = {}
        self._content: dict[str, tuple[frozenset[str], int]] = {}
        self._round = 0
        self._last_line = ""

    def to_dial(self, addresses: Iterable[str], connected: Collection[str]) -> list[str]:
        """Return the addresses to dial, in order and without duplicates.

        `connected` lists the nodes that this node has a session with.
        """
        unique_addresses = self._addresses = list(dict.fromkeys(addresses))[:MAX_ADDRESSES]
        address_set = set(unique_addresses)
        self._round += 1
        self._foreign_addresses &= address_set
        for table in (self._names, self._content):
            for address in [address for address in table if address not in address_set]:
                del table[address]
        if address_set:
            # The claim that an address is our own is unauthenticated, and addresses can be
            # reassigned.
            self._own_addresses &= address_set
        return [address for address in unique_addresses if self._should_dial(address, connected)]

    def unreached_addresses(self, connected: Collection[str]) -> list[str] | None:
        """Return the addresses that belong neither to this node nor to one in `connected`.

        Returns None if the last lookup found no address. A seed can list each machine under both
        IPv4 and IPv6 while the nodes use only one. So once an address has been reached, only the
        families that have such an address count.
        """
        if not self._addresses:
            return None
        reached = self.reached_addresses(connected)
        families = {":" in address for address in reached or self._addresses}
        return [
            candidate
            for candidate in self._addresses
            if candidate not in reached and (":" in candidate) in families
            if candidate not in self._foreign_addresses
        ]

    def reached_addresses(self, connected: Collection[str]) -> set[str]:
        """Return the listed addresses that belong to this node or to one in `connected`."""
        return {address for address in self._addresses if not self._should_dial(address, connected)}

    def _should_dial(self, address: str, connected: Collection[str]) -> bool:
        if address in self._own_addresses or self._names.get(address) in connected:
            return False
        content = self._content.get(address)
        if content is None:
            return True
        sessions, until = content
        return self._round > until or not sessions.issubset(connected)

    def mark_own(self, address: str) -> None:
        """Record that `address` belongs to this node."""
        self._own_addresses.add(address)

    def mark_foreign(self, address: str) -> None:
        """Record that `address` belongs to another cluster. It is dialled, but not awaited."""
        self._foreign_addresses.add(address)

    def record_name(self, address: str, name: str) -> None:
        """Record that `address` belongs to the node `name`."""
        self._names[address] = name

    def mark_connected(self, address: str, connected: Iterable[str]) -> None:
        """Record that the node at `address` is already connected. `connected` lists current
        peers.
        """
        sessions = frozenset(connected)
        if sessions:
            self._content[address] = (sessions, self._round + SKIP_LOOKUPS)

    def status_change(self, seed: str, count: int, failures: Iterable[str]) -> str | None:
        """Return a log line with the address count and dial errors, or None if it is unchanged."""
        reasons = sorted(set(failures))
        line = f"discovery: {seed} has {count} address{'' if count == 1 else 'es'}"
        if reasons:
            line += "; " + "; ".join(reasons[:3]) + ("; …" if len(reasons) > 3 else "")
        if line == self._last_line:
            return None
        self._last_line = line
        return line
