"""The treatment of queries that need a view which is not complete yet.

The catalogue is read through connections of its own, so that no waiting query delays a commit.

Before its first query, a program with entity types checks that the catalogue has its views. If not,
it waits for its admission. After that, only a failed query reads the catalogue, and polls it while
a view of this build is incomplete.

`*` omits a column that the relation lacks, and SQLite reads its name in double quotes as a string.
Before and after such a query, the pool therefore selects those columns without any rows.
"""

import re
from time import monotonic
from typing import Any, Final
lazy from collections.abc import Generator, Mapping, Sequence

import trio

from meshrt.durable.entities import runtime
from meshrt.durable.entities.rules.turn import Behaviour, enclosing_turn
from meshrt.durable.schema.source_names import type_title
from meshrt.durable.store.pools import (
    ViewVersion,
    column_check,
    lacks_relation,
    may_lack_view,
    read_views,
)
from meshrt.durable.store.queries.view_catalogue import version_of
from meshrt.values import Err
lazy from meshrt.process.api import Process
lazy from meshrt.sql.pool import Pool
lazy from meshrt.sql.read_only.session import FailedQuery

# The first and the longest interval between two reads of the catalogue, in seconds.
_FIRST_INTERVAL: Final = 0.01
_MAX_INTERVAL: Final = 0.25


class ViewWaits:
    """The waits of the queries on one store.

    Args:
        catalogue: A pool on the store's database whose queries do not wait for views.
        timeout: The longest wait, in seconds.
    """

    def __init__(self, catalogue: Pool, timeout: float) -> None:
        self._catalogue = catalogue
        self._timeout = timeout
        # The entity types for which `prepare` has succeeded. Reloaded code can replace one.
        self.prepared_types: dict[str, Behaviour] = {}

    def prepare(self, me: Process) -> Generator[Any, Any, Err | None]:
        """Wait until the store exists, and shows exactly this build's views of its entity types.

        This starts the entity runtime only if necessary, so a short program that imports an entity
        type can read the store of a running one.
        """
        types = dict(runtime.TYPES)
        if (running := runtime.running_driver()) and running.admission.is_complete():
            # In an outage, reading the catalogue would double the timeout of the query.
            self.prepared_types = types
            return None
        hosted = _hosted_versions()
        due = monotonic() + self._timeout
        versions = yield from read_views(me, self._catalogue)
        complete = {
            version
            for version, is_complete in (versions or {}).items()
            if is_complete and version.type in runtime.TYPES
        }
        has_removed_view = {v.type for v in complete} != {v.type for v in hosted}
        if versions is None or has_removed_view or not complete.issuperset(hosted):
            driver = runtime.current_driver()
            admission = driver.admission
            writer = driver.writer

            def is_decided() -> bool:
                return admission.is_complete() or driver.host.caller.is_paused

            # A turn can only run after an admission, and a later one must not wait for it.
            if enclosing_turn(me) is None:
                yield from me.trio(driver.until, is_decided, max(due - monotonic(), 0))
                if not admission.is_complete():
                    reason = writer.refusal or writer.error or "it was not admitted in time"
                    return Err(f"this program cannot query the store: {reason}")
        self.prepared_types = types
        return None

    def recover(self, me: Process, query: FailedQuery) -> Generator[Any, Any, Err | None]:
        """Wait for the views that a query lacks, as `Policy.recover` describes."""
        text = query.error._0
        if not may_lack_view(text):
            return query.error
        if (versions := (yield from read_views(me, self._catalogue))) is None:
            return query.error
        words = set(re.findall(r"\w+", f"{query.sql} {text}".lower()))
        is_replaced = any(lacks_relation(text, v.name) for v in versions if versions[v])
        if is_replaced and (left := query.due - monotonic()) > 0:
            # This needs no turn, so a handler can wait too.
            yield from me.trio(trio.sleep, min(_MAX_INTERVAL, left))
            return None
        hosted = [version for version in _hosted_versions() if version.name in words]
        missing = yield from self._missing(me, hosted, versions)
        if not missing:
            names = {v.name for v in versions if v.name in words}
            if incomplete := names - {v.name for v in versions if versions[v]}:
                name = min(incomplete)
                types = {v.type for v in versions if v.name == name}
                if not types <= runtime.TYPES.keys():
                    return _incomplete(name)
                is_cause = name in re.findall(r"\w+", text.lower())
                return Err(_removal(name, min(types))) if is_cause else query.error
            # The view may have been published since the query failed.
            return None if names and query.is_first and monotonic() < query.due else query.error
        # The fill needs a turn of every entity, so it may be waiting for the calling handler.
        if enclosing_turn(me) is None:
            runtime.current_driver()
            interval = _FIRST_INTERVAL
            while (left := query.due - monotonic()) > 0:
                yield from me.trio(trio.sleep, min(interval, left))
                interval = min(2 * interval, _MAX_INTERVAL)
                versions = (yield from read_views(me, self._catalogue)) or {}
                if not (missing := (yield from self._missing(me, hosted, versions))):
                    return None
        return _incomplete(missing[0].name)

    def _missing(
        self, me: Process, hosted: Sequence[ViewVersion], versions: Mapping[ViewVersion, bool]
    ) -> Generator[Any, Any, list[ViewVersion]]:
        """Return the versions that are incomplete, or whose columns the relation lacks so far."""
        missing = []
        for version in hosted:
            if versions.get(version) and (view := runtime.TYPES[version.type].view) is not None:
                sql = column_check(version.name, [c.name for c in view.definition.columns])
                result: Any = yield from self._catalogue.query(me, sql, ())
                if not isinstance(result, Err) or not may_lack_view(result._0):
                    continue
            missing.append(version)
        return missing


def _hosted_versions() -> list[ViewVersion]:
    return [
        ViewVersion(name, view.definition.name, version_of(view.definition))
        for name, behaviour in runtime.TYPES.items()
        if (view := behaviour.view) is not None
    ]


def _removal(name: str, type: str) -> str:
    view = runtime.TYPES[type].view
    detail = "no view" if view is None else f"the view {view.definition.name}"
    return f"this build has no view {name}. Its entity type {type_title(type)} has {detail}"


def _incomplete(name: str) -> Err:
    return Err(f"the view {name} is incomplete. `meshc entities views` shows its progress")
