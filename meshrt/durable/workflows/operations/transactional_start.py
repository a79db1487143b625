"""The option `transaction=` of the Python bindings: a start within the caller's transaction.

The start is a stored cast that the caller's own connection inserts, so it needs no node. The
cluster is only asked which store it uses, because a start in any other store would never run.

A client applies the gateway's build check to the schemas in the store, and compares the store's
identifier, database and table with those that a node reports.

Such a cast gets its id long before it becomes visible, and no notice announces it. The scanner
still finds it with its next poll, because a pass follows shards and keys, and a commit deletes
messages only by their exact ids. Only the commands that list or repair messages page by id, and
they omit what commits while they run.

On distributed SQL, the start reads no row of a member, so heartbeats do not conflict with the
transaction. A write to the store's header does. On CockroachDB, so does any schema change, because
the first check reads the catalogue.
"""

from collections.abc import Callable, Sequence
from math import inf
from time import monotonic
from typing import Any, Final, NamedTuple

from meshrt.cluster.clients.client.current import current_client, is_client
from meshrt.cluster.clients.client.trace_context import current_context
from meshrt.cluster.terms.digest import content_digest
from meshrt.cluster.wire.statuses import MATCH_BUILDS, UNAVAILABLE
from meshrt.durable.entities.interface.runtime import CallFailed, current_driver, entity_failure
from meshrt.durable.entities.interface.schemas import parse_schema
from meshrt.durable.schema.call_schema import CallSchema, Conflict, conflict
from meshrt.durable.schema.model import InvalidSchema
from meshrt.durable.schema.registry import call_schema_text
from meshrt.durable.store import caller_transaction
from meshrt.durable.store.caller_transaction import Location
from meshrt.durable.store.interface import Message, StoreError, StoreFailure
from meshrt.durable.workflows import client
from meshrt.durable.workflows.operations import gateway
from meshrt.durable.workflows.rules.record import TYPE_PREFIX
from meshrt.durable.workflows.rules.requests import StartRun, decode_change
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.python.errors import IncompatibleBuild, InvalidTransaction
from meshrt.python.hosting.cluster_calls import in_cluster, in_cluster_async
from meshrt.python.steps.databases import (
    SERVER_DIALECTS,
    Database,
    Steps,
    database_of,
    finish,
    finish_async,
    resolve,
)
from meshrt.system import log
from meshrt.system.loading.loader import package_name

_TIMEOUT: Final = 2.0
"""The wait for the cluster when a client starts a run in its own transaction, and checks that both
use the same store.

Limit (workflows, seconds): The client logs a warning, and starts the run without that check.

The caller's transaction is open during this wait.
"""

# The seconds after which the cluster is asked again. Its store can move while a client runs.
_REFRESH: Final = 10.0

_Call = Callable[..., Any]
"""`in_cluster` or `in_cluster_async`."""


class _Answer(NamedTuple):
    """The last known `identity` of the cluster's store or None, and the time to ask again."""

    identity: str | None = None
    expiry: float = -inf


_answer = _Answer()

# The conflict of each call schema with each recorded build, by their text and digest.
_conflicts: Final[dict[tuple[str, str], Conflict | None]] = {}


def start_in[R](connection: object, convert: Callable[[Any], R], *call: Any) -> R:
    """Store a start in the transaction of `connection`, and return `convert(run)`.

    `call` is `api.start` as a function value, followed by its arguments. If `connection` is None,
    the start is an ordinary request.

    Raises:
        Mismatch: `connection` is not a supported connection.
        InvalidTransaction: The transaction cannot write to the store of the cluster.
        IncompatibleBuild: The builds that the store has admitted cannot run this workflow.
    """
    if connection is None:
        return in_cluster(convert, *call)
    database = database_of(connection, is_async=False, alternative="the module in `aio`")
    handle: R = finish(_start(database, in_cluster, convert, call))
    return handle


async def start_in_async[R](connection: object, convert: Callable[[Any], R], *call: Any) -> R:
    """Store a start like `start_in`, with an async connection."""
    if connection is None:
        return await in_cluster_async(convert, *call)
    database = database_of(connection, is_async=True, alternative="the module outside of `aio`")
    handle: R = await finish_async(_start(database, in_cluster_async, convert, call))
    return handle


def _start(
    database: Database, in_mesh: _Call, convert: Callable[[Any], Any], call: Sequence[object]
) -> Steps[Any]:
    if database.dialect not in SERVER_DIALECTS:
        raise InvalidTransaction(
            f"`transaction=` needs PostgreSQL, but the connection is to {database.dialect}. "
            "Start the run after the commit instead"
        )
    run, fields = yield from resolve(in_mesh(tuple, Suspending(_prepare), *call))
    message = Message(*fields)._replace(trace=current_context(None))
    try:
        store, is_confirmed = yield from _check_store(database, in_mesh, message.type)
        if is_client():
            workflow = message.type.removeprefix(TYPE_PREFIX)
            yield from _check_build(database, store, workflow, is_confirmed)
    except StoreFailure as failure:
        raise InvalidTransaction(f"cannot start the run in this transaction: {failure}") from None
    yield from caller_transaction.insert(database.query, store, message)
    handle = convert(run)
    start = decode_change(message.handler, message.arguments)
    assert isinstance(start, StartRun)
    handle.expect_arguments(content_digest(start.arguments))
    return handle


def _prepare(me: Process, start: Suspending, *arguments: Any) -> Steps[Any]:
    """Return the run and the fields of its cast, as data that a worker can receive."""
    messages: list[Message] = []
    run = yield from start.generator(me, *arguments, keep=messages.append)
    return run, (*messages[0],)


def _check_store(database: Database, in_mesh: _Call, type_: str) -> Steps[tuple[Location, bool]]:
    """Raise `StoreFailure` unless the connection may have the cluster's store.

    Return its store, and whether the cluster has ever said which store it uses.
    """
    global _answer
    known, expiry = _answer
    found = None
    if known != "" and monotonic() < expiry:
        found = yield from caller_transaction.locate(database.query)
    if found is None or known not in (None, found.identity):
        # In a host, this also creates the store, so it precedes the first `locate`.
        answer = yield from resolve(in_mesh(lambda text: text, Suspending(_ask_for_store), type_))
        known = known if answer is None else answer
        _answer = _Answer(known, monotonic() + _REFRESH)
    if known == "":
        raise StoreFailure(
            "the store of the workflows is SQLite or in memory. Set MESH_STORE to the "
            "application's PostgreSQL database"
        )
    found = found or (yield from caller_transaction.locate(database.query))
    if known not in (None, found.identity):
        raise StoreFailure(
            "the connection's database has another store than the one that runs the workflows. "
            "Connect to the database in the nodes' MESH_STORE"
        )
    return found, known is not None


def _ask_for_store(me: Process, type_: str) -> Steps[str | None]:
    """Return the `identity` of the cluster's store, or None if a client gets no answer."""
    if (cluster := current_client()) is None:
        try:
            return (
                yield from current_driver().query(me, caller_transaction.identity, client.TIMEOUT)
            )
        except StoreError as error:
            raise entity_failure("Workflow.start", UNAVAILABLE, str(error)) from None
    try:
        return (yield from gateway.read_store_identity(me, cluster, type_, _TIMEOUT))
    except CallFailed as failure:
        if not failure.is_transient:
            raise
        text = f"the runs that transactions start may have to wait for the cluster: {failure.text}"
        log.write("warning", text, logger="mesh.workflows")
        return None


def _check_build(
    database: Database, store: Location, workflow: str, is_confirmed: bool
) -> Steps[None]:
    """Apply the check of a gateway to the builds in the store. Raises `IncompatibleBuild`."""
    builds = yield from caller_transaction.current_builds(database.query, store)
    # A node that has just created the store can answer before it has recorded its build.
    if not builds and not is_confirmed:
        raise StoreFailure("no build with workflows has used the store yet. Start a node first")
    if not is_confirmed and (package := builds[0].package) not in ("", package_name()):
        raise StoreFailure(f"the store in the connection's database belongs to `{package}`")
    call = call_schema_text("workflow", workflow)
    conflicts = []
    for _, digest in builds:
        if (call, digest) not in _conflicts:
            (row,) = yield from caller_transaction.read_schemas(database.query, digest)
            try:
                _conflicts[call, digest] = conflict(CallSchema.from_json(call), parse_schema(*row))
            except InvalidSchema:
                # A gateway does not refuse a call for a damaged record either.
                _conflicts[call, digest] = None
        if (found := _conflicts[call, digest]) is not None:
            conflicts.append(found)
    for found in conflicts:
        if not found.is_absent or len(conflicts) == len(builds):
            raise IncompatibleBuild(f"cannot start `{workflow}`: {found.text}. {MATCH_BUILDS}")
