"""The sweeps that stop idle keys.

One sweep visits all keys of a service with `idle:`. The other stops the *unchanged* keys, which a
new run of `init` would reproduce, so that a request for an unknown key costs no memory for long.
It visits only those that were unchanged at its previous run, or have started since.

A request sets `is_used`, and a sweep clears it. A key stops if the next sweep finds it still clear.
A request that meets the stop goes back to the key's slot, and starts the key again.

The compiler passes a digest of `init` if that obeys the rules for a watch, and the service has no
`terminate`. The image of an unchanged key has the digest, so a build with another `init` keeps the
key. `resume` does not matter, because no program can rely on a move.
"""

from collections.abc import Callable, Iterator
from functools import partial
from itertools import islice
from time import monotonic
from typing import Final

from meshrt.cluster.sharding.instance import Dormant, KeyHost
from meshrt.cluster.sharding.key_server import KeyServer
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.process.core.reason import NORMAL
from meshrt.process.core.scheduler import scheduler

UNCHANGED_PERIOD: Final = 60.0
"""The idle time of a key that still has the state from `init`, and has had no timer or `id:`.

Limit (sharded services, seconds): The key stops within twice this time, unless the program could
notice that, as with `terminate` or an `init` with effects. Its next request runs `init`.

This is the period of the sweep.
"""

# The number of keys that a sweep visits before other processes run.
_BATCH: Final = 2000


class _Sweep:
    """A visit of some keys, in batches. Its timer does not keep the program alive."""

    def __init__(self, keys: Callable[[], Iterator[Key]], visit: Callable[[Key], None]) -> None:
        self._keys = keys
        self._visit = visit
        self._is_active = False
        self._next_period: float | None = None

    def request(self, period: float) -> None:
        """Let a sweep start in `period` seconds, unless one is due already."""
        if self._is_active:
            self._next_period = period
        else:
            self._is_active = True
            scheduler.timers.start(monotonic() + period, self._start)

    def _start(self, _timer: object) -> None:
        self._next_period = None
        self._continue(self._keys())

    def _continue(self, keys: Iterator[Key]) -> None:
        batch = [*islice(keys, _BATCH)]
        for key in batch:
            self._visit(key)
        if len(batch) == _BATCH:
            scheduler.post(partial(self._continue, keys))
            return
        self._is_active = False
        if self._next_period is not None:
            self.request(self._next_period)


class IdleKeys:
    """The two sweeps of the keys of `host`."""

    def __init__(self, host: KeyHost) -> None:
        self._host = host
        self._unchanged: dict[Key, None] = {}
        self._idle_sweep = _Sweep(self._all_keys, self._visit_idle)
        self._unchanged_sweep = _Sweep(self._take_unchanged, self._visit_unchanged)

    def add(self, key: Key, *, has_changed: bool) -> None:
        """Include a key that starts or arrives in the next sweeps."""
        sharded = self._host.sharded
        if sharded.idle:
            self._idle_sweep.request(sharded.idle / 1000)
        if not has_changed and self._stops_unchanged:
            self._unchanged[key] = None
            self._unchanged_sweep.request(UNCHANGED_PERIOD)

    @property
    def _stops_unchanged(self) -> bool:
        """Whether the unchanged keys can stop, and `idle:` would stop them only later."""
        sharded = self._host.sharded
        return bool(sharded.init_digest) and not 0 < sharded.idle / 1000 <= UNCHANGED_PERIOD

    def _all_keys(self) -> Iterator[Key]:
        for instances in self._host.region.by_shard:
            yield from [*instances]

    def _take_unchanged(self) -> Iterator[Key]:
        keys, self._unchanged = self._unchanged, {}
        return iter(keys)

    def _visit_idle(self, key: Key) -> None:
        instance = self._host.region.running.get(key)
        # A blocked key has no way to tell whether it is idle, and would lose its state.
        if not isinstance(instance, KeyServer | Dormant):
            return
        if self._host.sharded.idle:
            self._idle_sweep.request(self._host.sharded.idle / 1000)
        # Only one sweep may clear the flag of a key, or it would stop after less than a period.
        if not (instance.is_unchanged and self._stops_unchanged and _has_no_ties(instance)):
            self._stop_if_unused(instance)

    def _visit_unchanged(self, key: Key) -> None:
        instance = self._host.region.running.get(key)
        if isinstance(instance, KeyServer | Dormant) and instance.is_unchanged:
            if _has_no_ties(instance):
                self._stop_if_unused(instance)
            elif not self._host.sharded.idle:
                instance.is_used = True
            if key in self._host.region.running:
                self.add(key, has_changed=False)

    def _stop_if_unused(self, instance: KeyServer | Dormant) -> None:
        if not instance.is_idle:
            # The idle time begins when the last watcher leaves, or the last call ends.
            instance.is_used = True
        elif instance.is_used:
            instance.is_used = False
        elif isinstance(instance, KeyServer):
            instance.stop_idle()
        elif self._host.sharded.service.terminate is None and not instance.id_bytes:
            instance.stop(NORMAL)
        else:
            server = self._host.wake(instance)
            assert isinstance(server, KeyServer)
            server.stop_idle()


def _has_no_ties(instance: KeyServer | Dormant) -> bool:
    """Return whether no process would notice the stop of a key, and the key would miss nothing."""
    is_busy = isinstance(instance, KeyServer) and not instance.process.waiting
    return not (is_busy or instance.count_resources())
