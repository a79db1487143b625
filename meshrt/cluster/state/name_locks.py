"""This node's locks on global names, which serialize competing registrations.

A lock is held by one attempt, identified by (node, ballot). An attempt that is willing to wait is
queued until the lock is free. Attempts beyond the size limits are denied and retry later.
"""

MAX_LOCKS = 65_536
"""The different global names that are being registered at once in a cluster.

Limit (clusters, registrations): A further registration is retried until it times out.
"""
MAX_WAITING = 4096
"""The concurrent attempts to register one global name.

Limit (clusters, registrations): A further registration is retried until it times out.
"""

Holder = tuple[str, int]
"""The registering node and its ballot number."""


class NameLocks:
    """The locks of this node."""

    def __init__(self) -> None:
        self._holders: dict[str, Holder] = {}
        self._queues: dict[str, dict[Holder, None]] = {}

    def acquire(self, name: str, holder: Holder, *, wait: bool) -> bool | None:
        """Try to lock `name`. Return True if granted, False if denied, and None if queued."""
        present = self._holders.get(name)
        if present is None:
            if len(self._holders) >= MAX_LOCKS:
                return False
            self._holders[name] = holder
            return True
        if present == holder:
            return True
        if not wait:
            return False
        queue = self._queues.setdefault(name, {})
        if holder not in queue and len(queue) >= MAX_WAITING:
            return False
        queue[holder] = None
        return None

    def release(self, name: str, holder: Holder) -> Holder | None:
        """Release the lock or queue entry of `holder`. Return the lock's new holder, if any."""
        if self._holders.get(name) != holder:
            queue = self._queues.get(name)
            if queue is not None and holder in queue:
                del queue[holder]
                self._drop_empty(name)
            return None
        del self._holders[name]
        queue = self._queues.get(name)
        if not queue:
            return None
        heir = next(iter(queue))
        del queue[heir]
        self._drop_empty(name)
        self._holders[name] = heir
        return heir

    def held_by_node(self, node: str) -> list[tuple[str, Holder]]:
        """Return all queue entries and locks of `node`.

        Queue entries come first, so that releasing in this order never passes a lock to `node`
        itself.
        """
        waiting = [(n, h) for n, queue in self._queues.items() for h in queue if h[0] == node]
        return waiting + [(n, h) for n, h in self._holders.items() if h[0] == node]

    def _drop_empty(self, name: str) -> None:
        if not self._queues[name]:
            del self._queues[name]
