"""The links and monitors between local processes and the processes of one peer.

Each session has its own `SessionLinks`. When the session closes, it determines which local
processes receive exit signals and DOWN messages. No state carries over to the next session. `local`
and `remote` are process numbers on this node and on the peer.

Both ends may link and unlink concurrently and must converge, so links follow Erlang's link protocol
(OTP documentation, "Distribution Protocol", "Link Protocol"). Each unlink has an id, and the peer
acknowledges it before sending anything else about that link. Links and exit signals that arrive
before the acknowledgement are ignored: the peer sent them before it saw the unlink, and will remove
the link when it does. A new link by the local process also cancels the wait for the
acknowledgement.

    event               linked              unlinking           neither
    the program links   -                   linked, Link        linked, Link
    ... and unlinks     unlinking, Unlink   -                   -
    Link arrives        -                   -                   linked
    Unlink arrives      neither, Unlinked   - , Unlinked        - , Unlinked
    Unlinked arrives    -                   neither, if its id  -
    Exit arrives        neither, signal     -                   -
"""


class SessionLinks:
    """The link and monitor tables of one session.

    Attributes:
        linked: The linked (local, remote) pairs.
        unlinking: (local, remote) → the id of an unacknowledged unlink.
        watching: reference → (local watcher, remote target).
        watched: (remote watcher, reference) → local target.
    """

    __slots__ = ("_unlinks", "linked", "unlinking", "watched", "watching")

    def __init__(self) -> None:
        self.linked: set[tuple[int, int]] = set()
        self.unlinking: dict[tuple[int, int], int] = {}
        self.watching: dict[int, tuple[int, int]] = {}
        self.watched: dict[tuple[int, int], int] = {}
        self._unlinks = 0

    def add_link(self, local: int, remote: int) -> bool:
        """Add a link that the local process or a linked spawn created. Return False if it
        exists.
        """
        if (local, remote) in self.linked:
            return False
        self.unlinking.pop((local, remote), None)
        self.linked.add((local, remote))
        return True

    def link_of_peer(self, local: int, remote: int) -> bool:
        """Add a link that the remote process requested. Return False if this has no effect."""
        if (local, remote) in self.unlinking:
            return False
        return self.add_link(local, remote)

    def unlink(self, local: int, remote: int) -> int | None:
        """Start an unlink by the local process. Return its id, or None if there is no link."""
        if not self.drop_link(local, remote):
            return None
        self._unlinks += 1
        self.unlinking[local, remote] = self._unlinks
        return self._unlinks

    def on_unlink_ack(self, local: int, remote: int, id_: int) -> None:
        """Record that the peer has acknowledged the unlink `id_`."""
        if self.unlinking.get((local, remote)) == id_:
            del self.unlinking[local, remote]

    def drop_link(self, local: int, remote: int) -> bool:
        """Remove a link after a remote unlink or an exit. Return False if there is no link."""
        if (local, remote) not in self.linked:
            return False
        self.linked.remove((local, remote))
        return True
