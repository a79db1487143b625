"""The keeper of a member's views: their creation, withdrawal, publication and removal.

Every member that has a view does all of this, and the catalogue decides their races. Each call runs
a few short statements between the writer's other operations.

The admission tries the publication once, which publishes the view of an empty type before the first
call. It refuses the build if another object has the view's name, or if the role cannot create the
table. If a lock keeps the table from getting a column, the member writes a *partial* version
without it, and tries again later.

The keeper creates the relation again if a user has dropped it. If its table is gone or retired, it
repeats the admission and fills a new one. Commits of the type fail until then, so no row is lost.
"""

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import Final

from meshrt.durable.entities.admission import BuildRefused, Candidate
from meshrt.durable.entities.rules.failure_log import FailureLog
from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.rewrites import Rewrites
from meshrt.durable.entities.rules.turn import Behaviour
from meshrt.durable.entities.views import versions
from meshrt.durable.entities.views.census import Census
from meshrt.durable.entities.views.fill import Fill
from meshrt.durable.entities.views.indexes import IndexChange
from meshrt.durable.entities.writer import Clock, Writer
from meshrt.durable.store.interface import StoreError, StoreFailure, ViewChanges, ViewDefinition
from meshrt.durable.store.queries import view_catalogue as catalogue
from meshrt.durable.store.queries import view_hosts
from meshrt.durable.store.queries.view_catalogue import (
    FOREIGN,
    Count,
    Entry,
    Failure,
    Writing,
    version_of,
)
from meshrt.durable.store.tables import SqlStore
from meshrt.process.observe import runtime_metrics as metrics

# The milliseconds between two records that a former name of a view is still in use.
_USE_INTERVAL: Final = 60 * 1000

_PATIENCE: Final = 20.0
"""The wait of a starting node that removes a column of a view, for the open transactions that have
read the view. It serves no entity meanwhile.

Limit (views, seconds): The node starts, and all queries of the view fail until those transactions
have finished.

This wait belongs to the admission, which tries again at each heartbeat.
"""

_EXTENSION_INTERVAL: Final = 10.0
"""The interval between the attempts to add a column to a view that another transaction has locked.

Limit (views, seconds): The node tries again, without a limit. Queries of the new column fail until
it is filled.

Meanwhile, the member writes a partial version.
"""

_EXIT_DELAY: Final = 2.0
"""The time after a program's start in which a fill, or a change of an `@index`, keeps it from
exiting.

Limit (views, seconds): The program can exit, and its next run continues the work.

The time counts from the admission.
"""

_MAX_BACKOFF: Final = 30.0
"""The delay before a node tries again to make a filled view readable, or to drop an old one, as
after a lock timeout. It doubles from 250 ms.

Limit (views, seconds): The delay stops growing. The attempts continue without a limit.

The first delay is the heartbeat.
"""

# The seconds between two pages of a table that is dropped, in which other nodes can commit.
_DROP_INTERVAL: Final = 0.02

_TAKEN: Final = f"{catalogue.NAME_TAKEN}. {catalogue.NAME_TAKEN_ADVICE.capitalize()}"
_LOCKED: Final = "it waits for a query or an open transaction that has read the previous version"


class Keeper:
    """The views of `host`, and those that its build opposes. It adds operations to `writer`."""

    def __init__(self, host: Host, writer: Writer, store: SqlStore, clock: Clock) -> None:
        self._host = host
        self._admission = writer.admission
        self._store = store
        self._clock = clock
        self._rewrites = Rewrites(host)
        self._failure_log = FailureLog(host.log, command="meshc entities views")
        self._writings: list[Writing] = []
        # By id: the fills, the counts of the views that need one, the views that are complete, and
        # those whose state the log has reported.
        self._fills: dict[int, Fill] = {}
        self._censuses: dict[int, Census] = {}
        self._complete: set[int] = set()
        self._reported: set[int] = set()
        # By the id of the view, the indexes that this member looks after.
        self._indexes: dict[int, IndexChange] = {}
        self._patient_until = inf
        # For each view whose last change has failed, the time of the next attempt and its delay.
        self._backoffs: dict[int, tuple[float, float]] = {}
        self._admitted_at = self._poll_at = self._rests_until = self._extend_at = 0.0
        host.on_fenced.append(self._forget_fills)
        # On a slow store a poll is always due, so the other work must take turns with it.
        writer.add_operation("fill", self._poll_due, self._poll_again)
        writer.add_operation("fill", self._due, self._work)

    def _forget_fills(self) -> None:
        self._fills = {}
        self._censuses = {}
        self._indexes = {}
        self._rewrites = Rewrites(self._host)

    # Admission.

    async def admit(self, candidate: Candidate) -> float | None:
        """Run a `Round` of the admission, which creates the views and demotes the others."""
        now = self._clock.now()
        try:
            delay = await self._admit(candidate, now < self._patient_until)
        except StoreError as error:
            if not _is_lock_timeout(error) or now >= self._patient_until:
                raise
            self._patient_until = min(self._patient_until, now + _PATIENCE)
            if now >= self._patient_until - _PATIENCE + self._host.settings.settling_time:
                self._host.log(f"this build changes a view, and {_LOCKED}")
            self._host.caller.restart_default_timeouts(now)
            return self._host.settings.heartbeat
        if delay is None:
            self._patient_until = inf
        return delay

    async def _admit(self, candidate: Candidate, is_patient: bool) -> float | None:
        host = self._host
        store = self._store
        if self._has_outdated_turns(candidate):
            # Their rows fit no table any more. The member discards them when it joins again.
            await store.evict(candidate.member, host.membership.me.seq)
            return host.settings.heartbeat
        views = await self._create(candidate, is_locked=self._patient_until < inf)
        if views is None:
            return 0.0
        types = [
            (name, views[name].id, views[name].layout.definition.name)
            if name in views
            else (name, 0, "")
            for name in candidate.types
        ]
        if not await view_hosts.register(store, candidate.member, types):
            return host.settings.heartbeat
        # Any publication that this read does not show has yet to find the member's records.
        entries = await catalogue.read(store)
        self._writings = [Writing(candidate.member, candidate.node, *row) for row in types]
        for view in views.values():
            if not await self._take_over(view.id, entries, is_patient):
                return 0.0
        for entry in filter(self._opposes, entries):
            if not await catalogue.withdraw(store, entry):
                return 0.0
        for entry in filter(self._differs_from, entries):
            await catalogue.mix(store, entry)
        if any(map(self._differs_from, entries)):
            # The status shows the most recently used version once all programs have stopped.
            for view in views.values():
                await catalogue.record_use(store, view.id)
            entries = await catalogue.read(store)
        host.views = views
        self._forget_fills()
        self._admitted_at = self._clock.now()
        # Two pages prove that a small or empty type is filled, before the first call.
        if not await self._poll(entries):
            return 0.0
        for fill in list(self._fills.values()):
            for _ in range(2):
                await fill.scan(self._rewrites)
        if any(fill.is_done for fill in self._fills.values()):
            await self._poll(await catalogue.read(store))
            if store.is_changing_schema():
                return 0.0
        # The member had no shards, so the pages have queued too few entities.
        self._fills = {id: fill for id, fill in self._fills.items() if fill.is_done}
        self._rewrites.waiting.clear()
        self._poll_at = 0.0
        return None

    async def _take_over(self, id: int, entries: Sequence[Entry], is_patient: bool) -> bool:
        """Keep the complete columns that all members write readable, before others are withdrawn.

        Returns false if the catalogue must be read again.
        """
        store = self._store
        by_id = {entry.id: entry for entry in entries}
        own = by_id.get(id)
        if own is None or own.version is None:
            return False
        hosts = await self._durable_hosts()
        if unknown := {host.view_id for host in hosts if host.view_id} - by_id.keys():
            # A member has joined with a new version since the catalogue was read.
            return not any(entry.id in unknown for entry in await catalogue.read(store))
        if (names := versions.complete_columns(own, entries, hosts)) is None:
            return True
        entry = versions.version_with(own, names, entries)
        if entry is None:
            await catalogue.create_common(store, own, names, entries)
            return False
        if not entry.is_complete:
            return not await self._inherit(entry, entries, hosts)
        shown = by_id.get(entry.relation or 0)
        if not is_patient or shown is None or not self._opposes(shown):
            return True
        try:
            await catalogue.publish(store, entry, is_patient)
        except StoreFailure:
            # `_publish` tries again, and reports the problem.
            return True
        return False

    async def _inherit(
        self, entry: Entry, entries: Sequence[Entry], hosts: Sequence[Writing]
    ) -> bool:
        """Try to complete a version without a fill. Return false if that is impossible."""
        source = versions.source_of(entry, entries)
        if source is None or any(host.opposes(entry) for host in hosts):
            return False
        is_exact = source.is_final and source.id in entry.exact_marks
        is_mixed = not is_exact or any(host.differs_from(entry) for host in hosts)
        await catalogue.record_use(self._store, source.id)
        await catalogue.inherit(self._store, entry, source, is_mixed=is_mixed)
        return True

    async def _durable_hosts(self) -> list[Writing]:
        # A failover could bring back a member whose eviction is not durable.
        return await catalogue.read_hosts(self._store, self._host.membership.me.id)

    def _has_outdated_turns(self, candidate: Candidate) -> bool:
        """Return whether a turn uses a view that reloaded code has replaced."""
        return any(
            entity.pending and _definition(entity.behaviour) != _definition(behaviour)
            for entity in self._host.owner.entities.values()
            if (behaviour := candidate.types.get(entity.behaviour.name)) is not None
        )

    async def _create(self, candidate: Candidate, is_locked: bool) -> dict[str, ViewChanges] | None:
        """Return the views of the candidate's types, or create the first missing one.

        With `is_locked`, a view is *partial*: it omits the columns that its table lacks.
        """
        store = self._store
        views = {}
        entries = {(entry.type, entry.version): entry for entry in await catalogue.read(store)}
        for name, behaviour in candidate.types.items():
            if (definition := _definition(behaviour)) is None:
                continue
            # A program that is already running must not stop for a table that was created since.
            known = self._host.views.get(name)
            is_partial = known is not None and known.positions is not None
            is_new = known is None or (known.layout.definition != definition and not is_partial)
            columns = definition.columns
            if is_locked and (name, version_of(definition)) not in entries:
                definition = await catalogue.without_new_columns(store, name, definition)
            entry = entries.get((name, version_of(definition)))
            if is_new and await catalogue.is_foreign(store, definition.name):
                raise BuildRefused(f"cannot create the {_title(name, definition)}: {_TAKEN}")
            if entry is None:
                try:
                    await catalogue.create(store, name, definition)
                except StoreFailure as error:
                    if error.is_external or not is_new:
                        raise
                    raise BuildRefused(
                        f"cannot create the {_title(name, definition)}: {error}"
                    ) from None
                return None
            if not entry.has_table:
                await catalogue.withdraw(store, entry, retires=True)
                return None
            positions = (
                None if definition.columns == columns else [*map(columns.index, definition.columns)]
            )
            others = await catalogue.other_columns(store, entry.layout)
            views[name] = ViewChanges(entry.id, name, entry.layout, (), positions, others)
        return views

    def _opposes(self, entry: Entry) -> bool:
        return any(writing.opposes(entry) for writing in self._writings)

    def _differs_from(self, entry: Entry) -> bool:
        return any(writing.differs_from(entry) for writing in self._writings)

    # The operations of the writer.

    def _is_active(self) -> bool:
        return self._admission.is_complete() and not self._host.membership.me.leaving

    def _poll_due(self) -> float:
        return self._poll_at if self._is_active() else inf

    async def _poll_again(self) -> None:
        now = self._clock.now()
        self._poll_at = now + self._host.settings.heartbeat
        self._failure_log.flush(now)
        entries = await catalogue.read(self._store)
        if not await self._poll(entries) or await self._extend(entries, now):
            self._admission.repeat()

    async def _extend(self, entries: Sequence[Entry], now: float) -> bool:
        """Try to create the whole versions of partial views. Return whether one of them exists."""
        for name, view in self._host.views.items():
            definition = _definition(self._host.types[name])
            if view.positions is None or definition is None:
                continue
            if any((e.type, e.version) == (name, version_of(definition)) for e in entries):
                return True
            if now >= self._extend_at:
                self._extend_at = now + _EXTENSION_INTERVAL
                try:
                    await catalogue.create(self._store, name, definition)
                except StoreError as error:
                    problem = _LOCKED if _is_lock_timeout(error) else str(error)
                    self._host.log(f"the view {definition.name} lacks its new columns: {problem}")
        return False

    def _due(self) -> float:
        due = inf
        for change in self._indexes.values():
            due = min(due, change.due)
        if (self._fills or self._censuses) and self._can_fill():
            for fill in self._fills.values():
                due = min(due, max(fill.scan_at, self._rests_until))
            for census in self._censuses.values():
                due = min(due, census.due)
        return due if due == inf or self._is_active() else inf

    def _can_fill(self) -> bool:
        # The inbox waits for the top-level `let`s, which a view can read, and for the first shards.
        return not self._rewrites.is_running and self._host.inbox.is_open

    async def _work(self) -> None:
        now = self._clock.now()
        rewrites = self._rewrites
        if change := next((c for c in self._indexes.values() if now >= c.due), None):
            await change.step()
            return
        self._rests_until = max(self._rests_until, now + rewrites.finish_batch(now))
        if rewrites.failures:
            await self._record_failures(now)
        elif census := next((c for c in self._censuses.values() if now >= c.due), None):
            if (count := await census.count_page()) and census.view.id in self._fills:
                self._report_progress(census.view, count)
        elif now < self._rests_until:
            return
        elif rewrites.waiting:
            rewrites.start_batch(now)
        elif fill := next((f for f in self._fills.values() if now >= f.scan_at), None):
            await fill.scan(rewrites)
            if fill.is_done:
                fill.scan_at = inf
                self._poll_at = 0.0

    def _report_progress(self, view: Entry, count: Count) -> None:
        if stale := count.other if view.is_complete else count.unfilled:
            self._report(view, f"{count.total - stale} of {count.total} entities are filled")

    async def _record_failures(self, now: float) -> None:
        failures = self._rewrites.failures
        self._rewrites.failures = []
        for view in [fill.view for fill in self._fills.values()]:
            rows = [Failure(key, error) for (name, key), error in failures if name == view.type]
            for key, error in rows:
                self._fills[view.id].on_failed(key)
                text = f"the view {view.name} {_condition(view)} until it is repaired or deleted"
                self._failure_log.write((view.type, key), f"{text}: {error}", now)
            if rows:
                self._reported.add(view.id)
                await catalogue.record_failures(self._store, view, rows)

    async def _poll(self, entries: Sequence[Entry]) -> bool:
        """Act on the catalogue. Return false if a view of this member is gone."""
        host = self._host
        now = self._clock.now()
        by_id = {entry.id: entry for entry in entries if entry.version and entry.has_table}
        if not all(view.id in by_id for view in host.views.values()):
            return False
        hosted = [by_id[view.id] for view in host.views.values()]
        # The other versions that this member's commits keep complete.
        covered = [e for e in entries if e not in hosted and any(v.id in e.marks for v in hosted)]
        others = [*filter(self._opposes, entries), *covered]
        served = {entry.id for entry in hosted if entry.is_served}
        self._complete = served - {v.id for v in host.views.values() if v.positions is not None}
        is_settled = len(served) == len(hosted)
        interval = host.settings.settling_time if is_settled else host.settings.heartbeat
        self._poll_at = now + interval if hosted or others else inf
        hosts = await catalogue.read_hosts(self._store) if hosted or others else []
        written = {writing.view_id for writing in hosts}
        targets = []
        for entry in hosted:
            await self._refresh_other_columns(entry, entries)
            self._plan_indexes(entry, entries, hosts)
            self._plan_census(entry)
            self._report_state(entry, hosts, now)
            # While builds differ, all members fill and publish their common columns.
            if (names := versions.common_columns(entry, entries, hosts)) is None:
                continue
            if (target := versions.version_with(entry, names, entries)) is not None:
                targets.append(target)
            else:
                await catalogue.create_common(self._store, entry, names, entries)
        self._fills = {
            target.id: fill
            for target in targets
            if (fill := self._fills.get(target.id))
            and fill.view.generation == target.generation
            and versions.is_fillable(target, hosts)
        }
        for entry in targets:
            await self._advance_fill(entry, entries, hosts, now)
            if not entry.is_complete:
                continue
            if not self._needs_relation(entry, by_id, written):
                self._backoffs.pop(entry.id, None)
            elif self._may_change(entry, now):
                await self._publish(entry)
        for entry in others:
            if versions.is_obsolete(entry, entries, hosts) and self._may_change(entry, now):
                await self._drop(entry)
            elif entry.is_complete and entry.id in written and entry.age >= _USE_INTERVAL:
                await catalogue.record_use(self._store, entry.id)
        return True

    async def _refresh_other_columns(self, entry: Entry, entries: Sequence[Entry]) -> None:
        """Update `ViewChanges.others`. A build can add a column, and a failover can lose it."""
        views = self._host.views
        view = views[entry.type]
        if view.others or any(e.table == entry.table and e.names - entry.names for e in entries):
            others = await catalogue.other_columns(self._store, entry.layout)
            views[entry.type] = view._replace(others=others)

    def _plan_indexes(
        self, entry: Entry, entries: Sequence[Entry], hosts: Sequence[Writing]
    ) -> None:
        """Look after the indexes of a table, if this member is the first of those that write it."""
        indexes = {other.id: other.indexes for other in entries if other.table == entry.table}
        writers = [host for host in hosts if host.view_id in indexes]
        change = self._indexes.pop(entry.id, None)
        if writers and min(writers).member == self._host.membership.me.id:
            wanted = {index for host in writers for index in indexes[host.view_id]}
            # The member of a new version can have changed the indexes, and left between two polls.
            if change is None or change.wanted != wanted or indexes.keys() - change.versions:
                change = IndexChange(self._store, self._clock, self._host.log, entry, wanted)
            change.versions = set(indexes)
            change.view = entry
            self._indexes[entry.id] = change

    def _plan_census(self, entry: Entry) -> None:
        if entry.is_final:
            self._censuses.pop(entry.id, None)
        else:
            census = Census(self._store, self._clock, entry)
            self._censuses.setdefault(entry.id, census).view = entry

    def _report_state(self, entry: Entry, hosts: Sequence[Writing], now: float) -> None:
        nodes = sorted({host.node for host in hosts if host.opposes(entry)})
        if entry.is_served:
            if entry.is_final and entry.id in self._reported:
                self._reported.remove(entry.id)
                self._host.log(f"the view {entry.name} is complete")
        elif nodes and now - self._admitted_at >= self._host.settings.settling_time:
            self._report(entry, f"it waits for another build to stop on {', '.join(nodes)}")

    async def _advance_fill(
        self, entry: Entry, entries: Sequence[Entry], hosts: Sequence[Writing], now: float
    ) -> None:
        """Take the next step towards a version that is complete, and then no longer mixed."""
        fill = self._fills.get(entry.id)
        if fill is not None and fill.is_done:
            if entry.is_complete:
                await catalogue.unmix(self._store, entry)
                self._poll_at = 0.0
            elif self._may_change(entry, now):
                await self._publish(entry)
        elif not entry.is_complete and versions.source_of(entry, entries):
            if await self._inherit(entry, entries, await self._durable_hosts()):
                self._poll_at = 0.0
        elif fill is not None:
            # A version that has appeared since can have marked states.
            fill.view = entry
        elif versions.is_fillable(entry, hosts) and versions.is_fillable(
            entry, await self._durable_hosts()
        ):
            member = self._host.membership.me.id
            pause = self._host.settings.heartbeat
            self._fills[entry.id] = Fill(self._store, self._clock, entry, member, pause)

    def _needs_relation(self, entry: Entry, by_id: Mapping[int, Entry], written: set[int]) -> bool:
        """Return whether a complete version should replace the one that the relation shows."""
        shown = by_id.get(entry.relation or 0)
        if shown is None or not entry.is_served:
            return True
        if shown.id == entry.id or shown.id in written:
            return False
        # Without transactional DDL, a replacement interrupts the queries of other SQL clients.
        return (
            catalogue.publishes_atomically(self._store) or shown.layout.names != entry.layout.names
        )

    async def _publish(self, entry: Entry) -> None:
        problem = _TAKEN
        if entry.relation != FOREIGN:
            try:
                await catalogue.publish(self._store, entry)
            except StoreError as error:
                problem = _LOCKED if _is_lock_timeout(error) else str(error)
            else:
                self._poll_at = 0.0
                return
        # Members that start together compete for the first publication.
        if self._back_off(entry) or problem != _LOCKED:
            if not entry.is_served:
                self._report(entry, problem)
            if problem != entry.problem:
                await catalogue.record_problem(self._store, entry, problem)

    async def _drop(self, entry: Entry) -> None:
        try:
            if entry.version is None:
                await catalogue.drop(self._store, entry)
            else:
                await catalogue.withdraw(self._store, entry, retires=True)
        except StoreError as error:
            self._back_off(entry)
            if isinstance(error, StoreFailure):
                self._host.log(f"cannot drop an old version of the view {entry.name}: {error}")
        else:
            self._poll_at = min(self._poll_at, self._clock.now() + _DROP_INTERVAL)

    def _may_change(self, entry: Entry, now: float) -> bool:
        due, _ = self._backoffs.get(entry.id, (0.0, 0.0))
        return now >= due

    def _back_off(self, entry: Entry) -> bool:
        """Delay the next change of a view, and return whether the last one has failed too."""
        _, previous = self._backoffs.get(entry.id, (0.0, 0.0))
        delay = min(max(2 * previous, self._host.settings.heartbeat), _MAX_BACKOFF)
        self._backoffs[entry.id] = self._clock.now() + delay, delay
        return previous > 0

    def _report(self, entry: Entry, text: str) -> None:
        self._reported.add(entry.id)
        self._host.log(f"the view {entry.name} {_condition(entry)}: {text}")

    # Observation.

    @property
    def delays_exit(self) -> bool:
        """Whether a fill or an index is making progress, shortly after the admission."""
        if self._clock.now() - self._admitted_at >= _EXIT_DELAY:
            return False
        if any(c.due < inf and not c.has_failed for c in self._indexes.values()):
            return True
        fills = self._fills.values()
        return not self._poll_at or any(not (fill.is_stalled or fill.is_done) for fill in fills)

    def samples(self) -> Iterator[metrics.Sample]:
        """Yield the metrics of the build's views."""
        for view in self._host.views.values():
            labels = (view.layout.definition.name,)
            census = self._censuses.get(view.id)
            yield metrics.ENTITY_VIEW_COMPLETE, labels, int(view.id in self._complete)
            if view.id in self._complete:
                yield metrics.ENTITY_VIEW_UNFILLED, labels, 0
            elif census and census.count and view.id in self._fills:
                yield metrics.ENTITY_VIEW_UNFILLED, labels, census.count.unfilled
            if census is None:
                yield metrics.ENTITY_VIEW_OTHER_ROWS, labels, 0
            elif census.count:
                yield metrics.ENTITY_VIEW_OTHER_ROWS, labels, census.count.other


def _condition(entry: Entry) -> str:
    return "has rows of another build" if entry.is_served else "is incomplete"


def _is_lock_timeout(error: StoreError) -> bool:
    return error.is_external and not isinstance(error, StoreFailure)


def _definition(behaviour: Behaviour) -> ViewDefinition | None:
    return None if behaviour.view is None else behaviour.view.definition


def _title(type: str, definition: ViewDefinition) -> str:
    return f"view {definition.name} of {type.removeprefix('Main.')}"
