"""The lifetime of a program's entity runtime.

The runtime starts with the first call or with the node, whichever comes first. A program that does
neither starts it after a second, so that its timers fire. No stored message runs before the
top-level `let`s are initialized. `Node.stop` stops the runtime, and a later call starts a new one.
A program that is configured as a node joins the store only while its node runs. A Python host
has a runtime only if `MESH_STORE` is set, and a client never has one. A Mesh program that may
still become a client starts it only with a call, and only if `MESH_STORE` is set. With
`MESH_CONNECT`, only a node uses the default store.
"""

import time
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from typing import Any, Final

import trio

from meshrt.cluster.clients.client.current import is_client, may_become_client
from meshrt.cluster.formation.static_peers import configured_peers
from meshrt.cluster.wire.names import InvalidName
from meshrt.durable.entities.driver import Driver, SystemClock
from meshrt.durable.entities.memory import measure_entities
from meshrt.durable.entities.metrics import host_samples, store_samples
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.entities.rules.turn import Behaviour, defer_effect, enclosing_turn
from meshrt.durable.entities.schemas.migration import migration_of
from meshrt.durable.entities.schemas.step import SchemaStep
from meshrt.durable.schema import registry
from meshrt.durable.store import opening
from meshrt.durable.store.tables import SqlStore
from meshrt.process.core.commit_hook import defer_until_commit
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.entity_runtime import ENTITIES, is_node_or_host
from meshrt.process.core.process import Process
from meshrt.process.core.reason import PROGRAM_END
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.observe import health
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.runtime_metrics import REFRESHERS, Sample, collector
from meshrt.system import log
from meshrt.system.loading.loader import EVALUATING_LETS, LAZY_GLOBALS
from meshrt.system.platforms import NeedsPosix
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import CONNECT, STORE, InvalidSetting
from meshrt.system.wall_clock import wall_clock
from meshrt.values.panic import NoStorePanic, Panic, StartupFailure
from meshrt.values.preemption_marks import preemptible_passthrough
lazy from meshrt.durable.entities.observation import EntityKeys
lazy from meshrt.process.lazy_globals import evaluate_all

__mesh_preload__ = ("meshrt.durable.entities.observation",)

TYPES: Final[dict[str, Behaviour]] = {}
"""The entity types of the loaded modules, by stored name."""

ON_START: Final[list[Callable[[], object]]] = []
"""Functions that are called when the driver has started, and when it has further types."""

_START_DELAY: Final = 1.0
"""The delay before stored casts and timers run in a program that neither calls an entity nor starts
a node.

Limit (entities, seconds): The program joins the store. It waits longer, without a limit, while its
top-level `let`s run or its node starts.
"""

_CENSUS_TIMEOUT: Final = 2.0
"""The wait of a scrape for new counts of the stored casts, timers and runs.

Limit (operating, seconds): The scrape reports the previous counts.
"""

_CONNECT_IGNORED: Final = (
    f"{CONNECT} is set, but this program is neither a client nor a node, so it opens no default "
    "store. To use that cluster, call `Node.start_client_from_env()` at the start of `main`. To "
    f"host the entities and workflows in this program, unset {CONNECT} or set {STORE}"
)

_SHARDED_REMEDY: Final = (
    "An entity does not take over the states of a sharded service.\n"
    "To discard them, stop all nodes and then start this build.\n"
    "To keep them, keep the sharded service, rename the entity, and copy the states."
)


class Sandbox:
    """The in-memory store of a test. Creating it stops the wall clock until the test is over."""

    def __init__(self) -> None:
        wall_clock.stop()
        self.store = opening.MemoryStore(wall_clock.now)


_driver: Final[RunLocal[Driver]] = RunLocal()
_sandbox: Final[RunLocal[Sandbox]] = RunLocal()
_refusal: Final[RunLocal[str]] = RunLocal()
# The refusal for a peer's sharded service. Unlike one for the store, it is never checked again.
_sharded_conflict: Final[RunLocal[str]] = RunLocal()
per_run(wall_clock)


def register(behaviour: Behaviour) -> None:
    """Make this program host an entity type. Any thread may call this, also before a run."""
    TYPES[behaviour.name] = behaviour
    registry.REGISTRATIONS.append(behaviour.name)
    if (token := scheduler.token) is not None:
        with suppress(trio.RunFinishedError):
            token.run_sync_soon(_start_later)


def is_registered(name: str) -> bool:
    """Return whether the program has an entity type with this stored name."""
    return name in TYPES


def unregister(behaviour: Behaviour) -> None:
    """Keep later drivers from hosting an entity type, unless it has been registered again."""
    if TYPES.get(behaviour.name) is behaviour:
        del TYPES[behaviour.name]


def running_driver() -> Driver | None:
    """Return the driver if it is running."""
    driver = _driver.value
    return None if driver is None or driver.is_stopped else driver


def has_store() -> bool:
    """Return false for a client, and for a program that may be one and has not chosen a store."""
    if is_client() or _ignores_connect():
        return False
    is_python_host = RUN_MODE.is_hosted and not RUN_MODE.is_standalone
    must_choose = is_python_host or may_become_client()
    return not must_choose or TEST_MODE.is_active or STORE.is_set()


def _ignores_connect() -> bool:
    """Return whether a Mesh program would use the default store instead of `MESH_CONNECT`."""
    if not RUN_MODE.is_standalone or RUN_MODE.is_supervised or TEST_MODE.is_active:
        return False
    return not (is_node_or_host() or STORE.is_set()) and CONNECT.is_set()


def require_store() -> None:
    """Panic unless the program has a store."""
    if is_client():
        raise Panic(
            "a client has no access to the store, so it cannot use a lease, `Entity.database` or "
            "clustered work. Call a service or an entity that does so on a node"
        )
    if may_become_client() and not has_store():
        raise NoStorePanic(
            "this program can be a client, but has not started its client yet. Call "
            "`Node.start_client` or `Node.start_client_from_env` first. To host the entities and "
            f"workflows in this program, call `Node.start_from_env` or set {STORE}"
        )
    if _ignores_connect():
        raise NoStorePanic(_CONNECT_IGNORED)
    if not has_store():
        raise NoStorePanic(
            "this Python program has neither connected to a cluster nor chosen a store. To use a "
            'cluster, call `meshrt.python.connect("host:4370")` or set MESH_CONNECT. To host the '
            f"entities and workflows in this program, set {STORE}, for example to sqlite:store.db"
        )


def configured_store() -> SqlStore:
    """Return the store for this member, without opening it. Raises `InvalidSetting`."""
    try:
        hosts = [peer.host for peer in configured_peers()]
    except InvalidName:
        # The start of the node reports an invalid list.
        hosts = []
    return opening.configured_store(hosts)


def current_driver() -> Driver:
    """Return the driver, and start it if necessary. Panics without a store or valid settings."""
    if TEST_MODE.cluster is not None:
        TEST_MODE.cluster.check_access("an entity or a lease")
    driver = _driver.value
    if driver is not None and not driver.is_stopped:
        return driver
    if _refusal.value and RUN_MODE.is_standalone:
        # The program is stopping, and a `terminate` block has no error of its own to report.
        raise StartupFailure
    if _sharded_conflict.value:
        raise Panic(_sharded_conflict.value)
    require_store()
    if _refuses_default_store():
        raise StartupFailure
    try:
        settings = Settings.from_environment()
        store = sandbox().store if TEST_MODE.is_active else configured_store()
    except InvalidSetting as error:
        # Python code has changed the environment since the check at start-up.
        raise Panic(str(error)) from None
    max_value = store.MAX_VALUE or settings.max_value
    settings = settings._replace(commit_entities=store.COMMIT_ENTITIES, max_value=max_value)
    if driver is None:
        scheduler.before_shutdown(_drain)
        scheduler.at_shutdown(_leave)
    defer_until_commit.value = defer_effect
    # The store of a test only ever has the test's build.
    schemas = SchemaStep(store)
    steps = [] if TEST_MODE.is_active else [schemas]
    driver = _driver.value = Driver(TYPES, settings, store, SystemClock(), steps, registry.revision)
    driver.writer.add_operation("schemas", lambda: schemas.refresh_at, schemas.refresh)
    driver.writer.add_operation("schemas", lambda: schemas.continue_at, schemas.continue_checks)
    store.migrate = migration_of(store, driver.host)
    driver.on_refused.append(_on_refused)
    driver.host.on_fenced.append(_disconnect_clients)
    if _has_pending_lets() and not EVALUATING_LETS:
        # Stored messages and runs wait for this process. The caller cannot, if a `let` awaits it.
        spawn(_host_after_lets)
    _announce_start()
    return driver


def _refuses_default_store() -> bool:
    """Stop a built program that has no store and no place for one. Return whether it did.

    A program that will host entity types stops before `main`. One that has only leases, or that may
    become a client, stops when it needs the store.
    """
    if text := opening.missing_location():
        _on_refused(text)
    return bool(text)


def _on_refused(text: str) -> None:
    """Stop a Mesh program with status 1. In a Python host or the REPL, only the calls fail."""
    # In a Python host, each later call starts a new driver, which is checked again.
    if text != _refusal.value:
        _refusal.value = text
        first, *lines = text.splitlines()
        fields = {"details": lines}
        log.report("error", "mesh.entities", first, prefix=log.PREFIX, details=lines, fields=fields)
    if RUN_MODE.is_standalone:
        RUN_MODE.forbid_restart()
        scheduler.hooks.stop(StartupFailure())
        # Each of these processes would otherwise report a crash.
        driver = running_driver()
        for call in list(driver.host.caller.calls.values()) if driver else ():
            call.waiter.interrupt(PROGRAM_END)


def _check_sharded_services(peer: str, services: Collection[str]) -> None:
    """Refuse the build of a joining node if one of its entities is a sharded service on `peer`.

    Each key would exist twice, and the sharded states would be lost with their last host. A node
    that has joined only warns, because an outdated peer must not be able to stop it.
    """
    name = min((name for name in services if name in TYPES), default=None)
    if name is None or _sharded_conflict.value or (node := CURRENT_NODE.value) is None:
        return
    conflict = f"{name} is an entity in this build, but a sharded service on {peer}"
    if node.is_joining:
        _sharded_conflict.value = f"this node cannot start, because {conflict}\n{_SHARDED_REMEDY}"
        _on_refused(_sharded_conflict.value)
        if not RUN_MODE.is_standalone:
            scheduler.nursery.start_soon(_leave)
    elif driver := running_driver():
        driver.warn(f"{conflict}, so each key has two separate states. Stop one of the two builds")


def _disconnect_clients() -> None:
    """Make the clients repeat their requests, and discard those that this node has not read yet.

    The node may have been paused for so long that the entities have forgotten the replies.
    """
    if (node := CURRENT_NODE.value) is not None:
        node.clients.disconnect_all("this node has left the store")


def _announce_start() -> None:
    for listener in ON_START:
        listener()


def sandbox() -> Sandbox:
    """Return the sandbox of the running test."""
    if _sandbox.value is None:
        _sandbox.value = Sandbox()
    return _sandbox.value


def start_hosting() -> None:
    """Start to host the entity types, if there are any, after all top-level `let`s."""
    may_start = not (TEST_MODE.is_active or scheduler.stopping or _refusal.value)
    if running_driver() or (may_start and _will_host() and not may_become_client()):
        if _has_pending_lets():
            spawn(_host_after_lets)
        else:
            _host()


def _has_pending_lets() -> bool:
    """Return whether hosting must wait for `let`s. A test evaluates only those that it reads."""
    is_pending = any(definition.values is None for definition in LAZY_GLOBALS)
    return is_pending and not TEST_MODE.is_active


def _will_host() -> bool:
    return bool(TYPES) and has_store()


@preemptible_passthrough
def _host_after_lets(_me: Process) -> None:
    try:
        evaluate_all()
    except Panic as failure:
        log.write("error", f"entities: {failure.message}", logger="mesh.entities")
    else:
        # The program may have connected to a cluster, or begun to stop, in the meantime.
        start_hosting()


def _host() -> None:
    if not running_driver() and _refuses_default_store():
        return
    try:
        current_driver().synchronize()
        _announce_start()
    except Panic as failure:
        log.write("error", f"entities: {failure.message}", logger="mesh.entities")
        if isinstance(failure, NeedsPosix) and RUN_MODE.is_standalone:
            # The program must not continue without its timers and schedules.
            scheduler.hooks.end(1)


def _start_later() -> None:
    def start(_timer: object) -> None:
        node = CURRENT_NODE.value
        if EVALUATING_LETS or (node is not None and node.is_starting):
            _start_later()
        elif _ignores_connect() and not (may_become_client() or is_client()):
            # Otherwise the timers and schedules would silently never run.
            log.write("warning", f"entities: {_CONNECT_IGNORED}", logger="mesh.entities")
        else:
            start_hosting()

    if TYPES:
        scheduler.timers.start(time.monotonic() + _START_DELAY, start)
        scheduler.wake()


async def _drain() -> None:
    if driver := running_driver():
        await driver.drain()


async def _leave() -> None:
    if driver := running_driver():
        await driver.leave()


@collector
def _samples() -> Iterator[Sample | None]:
    if driver := running_driver():
        writer = driver.writer
        silence = time.monotonic() - max(writer.committed_at, driver.started_at)
        yield from store_samples(silence, writer.clock_offset)
        for census in driver.censuses:
            yield from census.samples()
        yield from driver.views.samples()
        yield from host_samples(driver.host)


async def _count_rows() -> None:
    if driver := running_driver():
        censuses = driver.censuses
        writer = driver.writer
        for census in censuses:
            census.refresh()

        def is_done() -> object:
            return writer.error or not any(census.is_running for census in censuses)

        await driver.until(is_done, _CENSUS_TIMEOUT)


async def _measure_memory(meter: Any) -> list[dict[str, Any]]:
    driver = running_driver()
    entities = list(dict.values(driver.host.owner.entities)) if driver else []
    return await measure_entities(entities, meter)


def _observed_keys() -> EntityKeys | None:
    driver = running_driver()
    return None if driver is None else EntityKeys(driver, TYPES)


def _is_busy() -> bool:
    driver = running_driver()
    return driver is not None and driver.is_busy


def _is_ready() -> bool:
    """Return whether this member is admitted and not cut off from its cluster, or is not needed.

    An outage of the whole store leaves it ready. No other node could do better, and a load balancer
    without ready nodes would also refuse the requests that need no store.
    """
    if _sharded_conflict.value:
        return False
    driver = _driver.value
    if driver is None:
        return not _will_host() or TEST_MODE.is_active
    if driver.is_stopped:
        return not driver.writer.refusal
    if not driver.admission.is_complete():
        return False
    now = time.monotonic()
    # The writer's last error would miss a store that hangs, and would report each brief conflict.
    committed_at = driver.writer.confirmed_at
    if now - committed_at < driver.settings.disconnected_lease:
        return True
    driver.host.inquire(now)
    driver.synchronize()
    return driver.host.standing.probe(committed_at, now)


def is_isolated() -> bool:
    """Return whether the store shows a larger group of nodes that cannot reach this one."""
    driver = running_driver()
    return driver is not None and driver.membership.is_isolated


class _Runtime:
    """The implementation of `EntityRuntime`."""

    will_host = staticmethod(_will_host)
    node_started = staticmethod(start_hosting)
    node_stopping = staticmethod(_leave)
    peer_hosts_sharded = staticmethod(_check_sharded_services)

    def program_started(self) -> None:
        if _will_host() and not may_become_client() and _refuses_default_store():
            return
        if not RUN_MODE.hosts_on_demand:
            _start_later()

    def hosted_types(self) -> tuple[str, ...]:
        return tuple(TYPES) if _will_host() else ()

    def is_hosting(self) -> bool:
        return running_driver() is not None

    def is_cut_off(self) -> bool:
        if (driver := running_driver()) is None:
            return False
        return driver.host.is_cut_off(max(driver.writer.committed_at, driver.started_at))

    def exit_requested(self) -> None:
        if (turn := enclosing_turn(scheduler.running)) is not None:
            turn.fail_by_exit()

    def connections_changed(self) -> None:
        if driver := running_driver():
            driver.synchronize()

    def received(self, batch: object) -> None:
        if driver := running_driver():
            driver.receive(batch)

    def client_acknowledged(self, client: int, floor: int) -> None:
        if driver := running_driver():
            driver.host.acknowledge(client, floor, time.monotonic())

    def reset_test(self) -> None:
        if TEST_MODE.is_active:
            if driver := running_driver():
                driver.stop()
            _sandbox.clear()
            TEST_MODE.stubs.clear()
            wall_clock.clear()


ENTITIES.runtime = _Runtime()
REFRESHERS.append(_count_rows)
health.BUILT_IN["entity_store"] = _is_ready
health.BUILT_IN["entity_peers"] = lambda: not is_isolated()
PROVIDERS.measure_entities = _measure_memory
PROVIDERS.key_sources.append(_observed_keys)
scheduler.add_wait_check(_is_busy)
