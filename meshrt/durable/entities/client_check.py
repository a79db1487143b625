"""The check of a client's call against the builds of the members that can receive it.

The members' schemas come from the store, once for each new member. The result for each build and
call schema is cached, so a further call costs one lookup per member.
"""

import time
from collections.abc import Generator
from functools import partial
from typing import Any, Final
from weakref import WeakKeyDictionary

from meshrt.cluster.clients.gateway.operations import RequestFailed, malformed
from meshrt.cluster.wire.statuses import MATCH_BUILDS
from meshrt.durable.entities.rules.protocol import INCOMPATIBLE, UNAVAILABLE
from meshrt.durable.entities.runtime import TYPES
from meshrt.durable.entities.schemas.records import History, read_schema
from meshrt.durable.entities.schemas.tasks import complete
from meshrt.durable.schema.call_schema import CallSchema, Conflict, conflict
from meshrt.durable.schema.model import InvalidSchema, Schema
from meshrt.durable.schema.registry import current_schema
from meshrt.durable.store.interface import Member, StoreUnavailable
from meshrt.durable.store.queries.schema_table import member_digests
lazy from meshrt.cluster.terms.type_check import FieldTypes
lazy from meshrt.cluster.wire.messages import ClientRequest
lazy from meshrt.durable.entities.driver import Driver
lazy from meshrt.durable.entities.rules.membership import Membership
lazy from meshrt.durable.store.tables import SqlStore
lazy from meshrt.process.core.process import Process

# The total length of the call schemas and conflicts at which the cache of a build is cleared.
_MAX_CACHED: Final = 16 << 20

_READ_TIMEOUT: Final = 5.0
"""The wait of a node for the store, when it checks a call from a client with a token against the
types of the other running builds.

Limit (clients, seconds): The call raises `CallUnavailable`.
"""


class _Build:
    """A schema, with the results for the call schemas so far. It is None if it is unreadable."""

    def __init__(self, schema: Schema | None) -> None:
        self.schema = schema
        self._conflicts: dict[str, Conflict | None] = {}
        self._size = 0

    def conflict(self, text: str) -> Conflict | None:
        """Return the conflict with a call schema in JSON, or None. Raises `InvalidSchema`."""
        if text not in self._conflicts:
            call = CallSchema.from_json(text)
            found = None if self.schema is None else conflict(call, self.schema)
            size = len(text) + (len(found.text) if found else 0)
            self._size += size
            if self._size > _MAX_CACHED:
                self._conflicts = {}
                self._size = size
            self._conflicts[text] = found
        return self._conflicts[text]


class _Builds:
    """The builds of the members of one store."""

    def __init__(self) -> None:
        self._local = _Build(None)
        self._by_digest: dict[str, _Build] = {}
        self._by_member: dict[tuple[int, int], _Build] = {}
        self._recorded: dict[str, Schema] = {}

    def hosting(self, type_: str, membership: Membership) -> list[_Build] | None:
        """Return the builds that host an entity type, or None if `read` must be called first."""
        if not membership.me.id:
            return None
        builds = []
        if type_ in TYPES:
            if self._local.schema is not (schema := current_schema()):
                self._local = _Build(schema)
            builds.append(self._local)
        for member in membership.others():
            if type_ in member.types:
                if (build := self._by_member.get(_version(member))) is None:
                    return None
                builds.append(build)
        return builds

    async def read(self, membership: Membership, store: SqlStore) -> None:
        """Read the builds of the present members, unless an earlier call has done so."""
        members = membership.others()
        if all(_version(member) in self._by_member for member in members):
            return
        digests = await member_digests(store)
        builds = {}
        for digest in sorted({digests.get(member.id, "") for member in members}):
            builds[digest] = self._by_digest.get(digest) or _Build(await read_schema(store, digest))
        self._by_digest = builds
        self._by_member = {_version(m): builds[digests.get(m.id, "")] for m in members}

    async def read_fields(self, store: SqlStore) -> FieldTypes:
        """Return the optional fields of all builds that the store has recorded."""
        history = History(store)
        history.schemas = self._recorded
        await complete(history.read())
        return {
            (name, field.key): field.type.text
            for schema in history.schemas.values()
            for name, struct in schema.structs.items()
            for field in struct.fields.values()
            if field.default is not None
        }


def _version(member: Member) -> tuple[int, int]:
    """Identify the schema of a member, which grows when the member imports further types."""
    return member.id, len(member.types)


_BUILDS: Final[WeakKeyDictionary[Driver, _Builds]] = WeakKeyDictionary()


def recorded_fields(me: Process, driver: Driver) -> Generator[Any, Any, FieldTypes]:
    """Return the optional fields of earlier and later builds. Raises `RequestFailed`.

    A client gets such fields in replies, and passes them on in its arguments.
    """
    read = _BUILDS.setdefault(driver, _Builds()).read_fields
    try:
        return (yield from driver.query(me, read, _READ_TIMEOUT))
    except StoreUnavailable as error:
        raise RequestFailed(UNAVAILABLE, str(error)) from None


def check_call(
    me: Process, driver: Driver, type_: str, request: ClientRequest, deadline: float
) -> Generator[Any, Any]:
    """Raise `RequestFailed` unless the builds that host `type_` can serve `request`.

    One build with the definition is enough, because an owner without it refuses the call itself.
    `deadline` is the monotonic time until which to wait for the store.
    """
    if not request.schema:
        return
    builds = _BUILDS.get(driver)
    membership = driver.host.membership
    if builds is None:
        builds = _BUILDS[driver] = _Builds()
    try:
        while (hosts := builds.hosting(type_, membership)) is None:
            if (seconds := deadline - time.monotonic()) <= 0:
                raise StoreUnavailable("the store did not answer in time")
            yield from driver.query(me, partial(builds.read, membership), seconds)
        conflicts = [item for build in hosts if (item := build.conflict(request.schema))]
    except StoreUnavailable as error:
        raise RequestFailed(UNAVAILABLE, str(error)) from None
    except InvalidSchema:
        raise malformed(request) from None
    for item in conflicts:
        if not item.is_absent or len(conflicts) == len(hosts):
            raise RequestFailed(INCOMPATIBLE, f"{item.text}. {MATCH_BUILDS}")
