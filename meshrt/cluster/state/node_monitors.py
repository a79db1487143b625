"""Node monitors: subscriptions to `(:nodedown, name)` and `(:nodeup, name)` messages.

A subscription lasts until the process cancels it or exits. Subscribing is idempotent.
"""

from meshrt.cluster.state.effects import Emit, Notify


class NodeMonitors:
    """The subscriptions of local processes, by node name."""

    def __init__(self, emit: Emit) -> None:
        self._emit = emit
        # For each subscriber, whether it takes the node to be connected.
        self._by_name: dict[str, dict[int, bool]] = {}

    def add(self, number: int, name: str, *, connected: bool, was_connected: bool = True) -> None:
        """Subscribe the process `number` to `name`. Notify it now unless the two flags agree."""
        self._by_name.setdefault(name, {})[number] = connected
        if connected != was_connected:
            self._emit(Notify(number, "nodeup" if connected else "nodedown", name))

    def is_connected(self, number: int, name: str) -> bool:
        """Return whether the subscriber `number` takes the node `name` to be connected."""
        return self._by_name.get(name, {}).get(number, True)

    def remove(self, number: int, name: str) -> bool:
        """Cancel a subscription. Return False if it does not exist."""
        watchers = self._by_name.get(name)
        if watchers is None or number not in watchers:
            return False
        del watchers[number]
        if not watchers:
            del self._by_name[name]
        return True

    def process_exited(self, number: int) -> None:
        """Cancel all subscriptions of a process that has exited."""
        for name in [name for name, watchers in self._by_name.items() if number in watchers]:
            self.remove(number, name)

    def notify(self, name: str, *, connected: bool) -> None:
        """Send `nodeup` or `nodedown` to the subscribers of `name` for which that is a change."""
        watchers = self._by_name.get(name, {})
        for number, was_connected in watchers.items():
            if was_connected != connected:
                watchers[number] = connected
                self._emit(Notify(number, "nodeup" if connected else "nodedown", name))
