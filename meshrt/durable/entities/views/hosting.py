"""The admission step of views. It loads the rest only if the build or the store has a view."""

from collections.abc import Iterator
from functools import partial

from meshrt.durable.entities.admission import Candidate, Round
from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.writer import Clock, Writer
from meshrt.durable.store.interface import INTERNAL_PREFIX
from meshrt.durable.store.queries import view_hosts
from meshrt.durable.store.tables import SqlStore
lazy from meshrt.durable.entities.views.keeper import Keeper
lazy from meshrt.process.observe.runtime_metrics import Sample

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.durable.entities.views.keeper",)


class ViewHosting:
    """The views of `host`. Creating it adds the last step to the admission of `writer`."""

    def __init__(self, host: Host, writer: Writer, store: SqlStore, clock: Clock) -> None:
        self._host = host
        self._writer = writer
        self._store = store
        self._clock = clock
        self._keeper: Keeper | None = None
        writer.admission.add(self._begin)

    def _begin(self, candidate: Candidate) -> Round:
        types = {
            name: behaviour
            for name, behaviour in candidate.types.items()
            if not name.startswith(INTERNAL_PREFIX)
        }
        return partial(self._admit, candidate._replace(types=types))

    async def _admit(self, candidate: Candidate) -> float | None:
        if not candidate.types:
            return None
        store = self._store
        if self._keeper is None:
            if all(behaviour.view is None for behaviour in candidate.types.values()):
                types = [(name, 0, "") for name in candidate.types]
                if not await view_hosts.register(store, candidate.member, types):
                    # The next commit finds that the member has been evicted.
                    return self._host.settings.heartbeat
                if not await view_hosts.has_views(store):
                    return None
            self._keeper = Keeper(self._host, self._writer, store, self._clock)
        return await self._keeper.admit(candidate)

    @property
    def delays_exit(self) -> bool:
        """Whether a fill has just begun, so that a short program should let it continue."""
        return self._keeper is not None and self._keeper.delays_exit

    def samples(self) -> Iterator[Sample]:
        """Yield the metrics of the build's views."""
        if self._keeper is not None:
            yield from self._keeper.samples()
