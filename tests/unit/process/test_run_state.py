"""Per-run state is empty after a run, and all other module-level state is listed here."""

import ast
import re
from collections.abc import Callable, Iterator, Sized
from pathlib import Path
from typing import Any

import pytest

import meshrt
from meshrt.process.core.process import FAST_SEND, Process
from meshrt.process.core.run_state import REGISTERED

Program = Callable[..., Any]

ROOT = Path(meshrt.__file__).parent

# The packages above the process core. The others cannot import `run_state`.
PACKAGES = ("process", "cluster", "web", "sql", "python", "durable/continuity")

PROCESS_WIDE = {
    # Caches, and tables that are filled on import.
    "process.multicore.cost_model": {"_estimates"},
    "process.multicore.portable_functions": {"_portability_cache"},
    "process.multicore.serialization": {"_decoded_code", "_encoded_code"},
    "cluster.admin.admin_server": {"SESSION_HANDLERS"},
    "cluster.clients.gateway.operations": {"FOR_TOKENS", "OPERATIONS"},
    "cluster.clients.gateway.permissions": {"CATALOGUES"},
    "cluster.remote.sharding_interface": {
        "BEFORE_KEYS",
        "KEYS_OF",
        "KEY_SCHEMAS",
        "ON_NODE_START",
        "ON_STORED_TYPES",
    },
    "cluster.sharding.services": {"SERVICES"},
    "cluster.watches.definition": {"DEFINITIONS"},
    "cluster.wire.messages": {"MESSAGES"},
    "process.observe.health": {"BUILT_IN"},
    "process.observe.metrics": {"REGISTRY"},
    "process.observe.runtime_metrics": {"COLLECTORS", "DECLARED", "REFRESHERS"},
    "process.behaviours.definitions": {"_NAMES"},
    "process.behaviours.service": {"CALL_OBSERVERS", "HANDLER_NAMES"},
    "sql.instrument": {"INSTRUMENTS"},
    "web.client.instrument": {"INSTRUMENTS", "OBSERVERS"},
    "web.http.routes": {"_NO_PARAMETERS"},
    # The simulator adds its listeners on import.
    "cluster.formation.discovery_task": {"SEED_FILTERS"},
    "cluster.remote.instrument": {"INSTRUMENTS"},
    "cluster.wire.transport": {"ON_SEND"},
    "process.core.instrument": {"POLICY"},
    "process.core.process": {"OBSERVERS"},
    "process.sockets.connection": {"BEFORE_SEND"},
    "web.http.connection": {"ON_HEAD"},
    "web.http.test_client": {"INSTRUMENTS"},
    "process.core.scheduler": {"ON_FINISH"},
    "process.core.named_dictionaries": {"DICTIONARIES"},
    "process.core.function_references": {"FACTORIES"},
    # `restart_numbers` resets the counters.
    "process.core.spawning": {"FUNCTIONS", "TERMINATING", "_numbers", "_reserved_count"},
    "process.core.run_state": {"REGISTERED"},
    # Python code may create a client before the run that uses it.
    "web.client.pool": {"POOLS"},
    "cluster.clients.client.background": {"_threads"},
    "cluster.clients.client.current": {"HOST_CLIENT"},
    # The state of threads, signal handlers, standard streams and debuggers.
    "process.observe.cpu_sampler": {
        *("_accounts_of", "_cpu_time", "_queried_at", "_samples", "_started_at")
    },
    "process.observe.interception": {"_debugging", "_observer"},
    "process.scheduling.async_stdio": {"_streams"},
    "process.scheduling.stall_detector": {"_before", "_held", "_last", "_reported"},
    "python.calls.event_loop": {"_loop", "_starting", "_tasks"},
    "python.hosting.embedding": {
        *("_forked", "_idle_hook_count", "_started", "_starting", "_thread", "_ticker")
    },
    "python.hosting.inbound_calls": {"SUBMIT_TO_NODE"},
    "process.scheduling.thread_pool": {"_free", "_starts"},
    "sql.sqlite.session": {"_workers"},
    # The launcher sets these once, in the OS process of a node.
    "cluster.formation.bootstrap": {"LAUNCHED"},
    "process.sockets.listener": {"SHARED_LISTEN"},
    # Django is set up once for each OS process.
    "python.conversion.bound_classes": {"BOUND_ATTRIBUTES", "DECODED_CLASSES", "_BINDINGS"},
    "python.conversion.classes": {"CLASSES"},
    "python.calls.django_support": {"_redirected"},
    # These have entries only while a process or a thread evaluates a `let`.
    "process.lazy_globals": {"_awaited", "_evaluators"},
    # The state of Python modules lasts as long as the OS process.
    "python.imports.name_lookup": {"_finished_setups"},
}

LEAKY_PROGRAM = """
from meshrt.cluster.node import api
from meshrt.process.behaviours.service import Service
from meshrt.process.core.process import NAMES
from meshrt.process.observe import message_trace
from meshrt.web.websocket import connection_ids, rooms

Store = Service("Main.Store")
get = Store.call("get", lambda me, state: (state, state))

def main(me):
    log.extend([me.number, NAMES.find("store"), api.self_name(), len(connection_ids.PEERS)])
    store = Store.start(7)
    store.register("store")
    message_trace.keep(store)
    log.append((yield from get(me, store)))
    log.append((yield from api.start(me, "untidy@127.0.0.1:0", "a cookie that is long enough")))
    log.append(rooms.join(connection_ids.enter(object()), "lobby"))
"""


def fields(container: object) -> dict[str, object]:
    """Return the data attributes of an object."""
    names = getattr(container, "__slots__", None) or vars(container)
    return {name: getattr(container, name) for name in names}


def is_initial(container: object) -> bool:
    if isinstance(container, Sized):
        return len(container) == 0
    if hasattr(container, "held"):
        return not container.held
    if hasattr(container, "reports"):
        return not container.reports and fields(container)["call_later"] is None
    # Skip `__init__`, which may register the new object.
    fresh: Any = object.__new__(type(container))
    fresh.clear()
    return fields(container) == fields(fresh)


def test_a_run_leaves_no_state_behind(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_MAILBOX_WARN", "1000")
    before = Process.send, Process.send_all, list(FAST_SEND)
    for _ in range(2):
        ran = program(LEAKY_PROGRAM, halt=True)
        assert (ran.status, ran.log) == (0, [1, None, "", 0, 7, 0, 0]), ran.error
        assert (Process.send, Process.send_all, FAST_SEND) == before
        assert [one for one in REGISTERED.values() if not is_initial(one)] == []


# Parsing only the files that match saves most of the time.
_MAY_HAVE_STATE = re.compile(r"(?m)^ +global |^\S.*(= \($|= (\[]|{}|set\(\)|deque\(\)))")


def unregistered_state(module: ast.Module) -> Iterator[str]:
    """Yield the names that `global` rebinds, and those of empty module-level containers."""
    for node in ast.walk(module):
        if isinstance(node, ast.Global):
            yield from node.names
    for statement in module.body:
        match statement:
            case ast.AnnAssign(ast.Name(name), _, value) | ast.Assign([ast.Name(name)], value):
                if value is not None and ast.unparse(value) in ("[]", "{}", "set()", "deque()"):
                    yield name


@pytest.mark.slow
def test_module_level_state_is_per_run_or_listed_as_process_wide() -> None:
    found = {}
    for package in PACKAGES:
        for path in (ROOT / package).rglob("*.py"):
            text = path.read_text(encoding="utf-8")
            if _MAY_HAVE_STATE.search(text) and (names := set(unregistered_state(ast.parse(text)))):
                found[".".join(path.relative_to(ROOT).with_suffix("").parts)] = names
    assert found == PROCESS_WIDE
