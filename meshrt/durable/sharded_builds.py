"""The checks that keep a build's sharded services from silently starting with defaults.

A key would lose its data if the build has renamed an optional field of its state, or if the service
used to be an entity. The peers of a node report both in `StoredTypes`. The store shows the second
even after all old nodes have stopped, so it is read before the first key starts.

A store has no record of a sharded service, so only `@stored` refutes a rename. If the store cannot
be read within `STORE_TIMEOUT`, the program logs a warning and starts. Tests and simulations skip
the store.
"""

import os
import shlex
import threading
from collections.abc import Collection
from contextlib import aclosing
from queue import Empty, SimpleQueue
from typing import Final

import trio

from meshrt.cluster.remote.sharding_interface import BEFORE_KEYS, KEY_SCHEMAS, ON_STORED_TYPES
from meshrt.cluster.sharding.renames import refuse_build
from meshrt.cluster.wire.peer_log import PREFIX, printable
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system import log
from meshrt.system.loading.loader import package_name
from meshrt.system.platforms import NeedsPosix
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import SCHEMA_CHECK, STORE
from meshrt.values.panic import StartupFailure
lazy from meshrt.cluster.node.driver import Node
lazy from meshrt.cluster.wire.messages import StoredTypes
lazy from meshrt.durable.schema.key_fields import ignored_fields
lazy from meshrt.durable.schema.model import InvalidSchema, Schema
lazy from meshrt.durable.store.interface import StoreError
lazy from meshrt.durable.store.opening import existing_store, may_exist
lazy from meshrt.durable.store.queries.header import recorded_package
lazy from meshrt.durable.store.queries.state_table import list_states
lazy from meshrt.durable.store.tables import SqlStore

__mesh_preload__ = ("meshrt.durable.schema.key_fields",)

STORE_TIMEOUT: Final = 3.0
"""The wait of a starting program for the store, to check that none of its sharded services is
stored there as an entity.

Limit (sharded services, seconds): The program starts without that check.

The first key waits for the check. Sharded services must stay available without a store.
"""


def define_keys(name: str, schema: str) -> None:
    """Register the sharded service with the stored name `name`.

    `schema` is the JSON text of its description as an entity type, or "" without optional fields.
    """
    KEY_SCHEMAS[name] = schema


async def former_entities(store: SqlStore, names: Collection[str]) -> list[str]:
    """Return the `names` under which entities have states. Raises `StoreError`."""
    return [name for name in names if await list_states(store, name, None, 1)]


def former_entity_advice(name: str) -> str:
    """Return the remedies for a sharded service that has the stored name of an entity."""
    return (
        "restore `@entity`, and use another name for a sharded service. To discard the states, "
        f"stop all nodes, and run `meshc entities delete {shlex.quote(name)} --all`"
    )


def _check_peer(node: Node, peer: str, types: StoredTypes) -> None:
    """Refuse the build of a joining node. Any other node only warns, as `check_names` explains."""
    change = f"is a sharded service in this build, but an entity on {peer}"
    names = sorted(KEY_SCHEMAS.keys() & types.entities)
    conflicts = [(f"{name} {change}", former_entity_advice(name)) for name in names]
    for text in types.key_schemas:
        conflicts += _field_conflicts(peer, text)
    if conflicts and node.is_joining and _may_refuse():
        reasons = (f"{text}. To keep the data, {advice}" for text, advice in conflicts)
        refuse_build(f"this node cannot start, because {'. Also, '.join(reasons)}")
        return
    for text, _ in conflicts:
        node.report(f"{text}, so the two builds do not share that data")


def _field_conflicts(peer: str, text: str) -> list[tuple[str, str]]:
    """Return the text and the advice for each lost field of the peer's service schema `text`."""
    if text in KEY_SCHEMAS.values():
        return []
    try:
        old = Schema.from_json(text)
    except InvalidSchema:
        # A later release may have another format.
        return []
    return [
        (printable(f"{found.text} in the keys of {name} on {peer}"), printable(found.advice))
        for name in old.entities
        if KEY_SCHEMAS.get(name)
        for found in ignored_fields(old, Schema.from_json(KEY_SCHEMAS[name]), name)
    ]


def _check_store() -> None:
    """Raise `StartupFailure` if the store has states under the name of a sharded service."""
    has_store = STORE.is_set() or (RUN_MODE.is_standalone and os.path.exists(STORE.default_path))
    if not has_store or TEST_MODE.is_active or RUN_MODE.is_simulated or not may_exist():
        return
    # Any code can use the first key, including code that cannot suspend.
    outcome: SimpleQueue[list[str] | str] = SimpleQueue()
    names = [*KEY_SCHEMAS]
    threading.Thread(target=lambda: outcome.put(trio.run(_read_store, names)), daemon=True).start()
    try:
        found = outcome.get(timeout=STORE_TIMEOUT)
    except Empty:
        found = f"the store has not answered within {STORE_TIMEOUT:g} s"
    if isinstance(found, str):
        # The entity runtime reports such a problem itself, and may be about to create the store.
        if ENTITIES.runtime is None:
            _warn(f"cannot check whether a sharded service used to be an entity: {found}")
        return
    for name in found:
        text = (
            f"{name} is a sharded service in this build, but the store has its states as an entity"
        )
        if _may_refuse():
            advice = former_entity_advice(name)
            refuse_build(f"this program cannot start, because {text}. To keep the data, {advice}")
            raise StartupFailure
        _warn(f"{text}, so its keys start from `init`")


async def _read_store(names: Collection[str]) -> list[str] | str:
    """Return `former_entities` of the configured store, or the reason for a failure."""
    try:
        async with aclosing(await existing_store(STORE.get(), read_only=True)) as store:
            owner = await recorded_package(store)
            if owner and package_name() not in ("", owner):
                return []
            return await former_entities(store, names)
    except (StoreError, NeedsPosix) as error:
        return str(error)


def _may_refuse() -> bool:
    return RUN_MODE.is_standalone and SCHEMA_CHECK.text() != "warn"


def _warn(text: str) -> None:
    log.report("warning", "mesh.node", text, prefix=PREFIX)


ON_STORED_TYPES.append(_check_peer)
BEFORE_KEYS.append(_check_store)
