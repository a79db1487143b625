"""The compiler, and nodes of several builds that run at the same time on one store in memory.

As in a simulation, each node has its own copies of the runtime's modules. They cost more than
a whole sequence, so later nodes reuse them. The nodes take turns in slices of monotonic time.
The wall clock moves only when the test sets it, so the time of each effect is exact.
"""

import gc
import os
import signal
import sys
import time
from collections.abc import Callable, Mapping
from functools import lru_cache
from importlib import import_module
from types import CodeType, ModuleType
from typing import Any

from meshc.build.pipeline import CompilationFailed, analyse_program, program_of
from meshc.diagnostics import render
from meshrt.cluster.terms.stored import decode_term
from meshrt.durable.store.interface import decode_key
from meshrt.durable.store.sqlite.database import MEMORY, Database
from meshrt.durable.workflows.rules.record import Record
from tests.properties.deployments.model import Status
from tests.support.builds import inputs_of

EPOCH = 4_000_000_000_000

_NODE = "tests.properties.deployments.node"
_monotonic = time.monotonic

# The monotonic seconds of a slice while messages are in transit, and of any other.
_SHORT_SLICE = 0.002
_LONG_SLICE = 0.25

# The monotonic seconds in which the nodes must have done all work that is due.
_PATIENCE = 20

# A node tells two offers of a run apart by their times, which differ unless the clock is stopped.
_DISTINCT_OFFERS = """
    PRAGMA trusted_schema = ON;
    CREATE TRIGGER IF NOT EXISTS distinct_offers AFTER UPDATE ON _mesh_store_runs
    WHEN new.state = 'offered' AND old.state <> 'offered' BEGIN
        UPDATE _mesh_store_runs SET since = total_changes() WHERE (type, key) = (new.type, new.key);
    END"""


@lru_cache(256)
def compile_source(text: str) -> Mapping[str, CodeType]:
    """Return the modules of a program."""
    try:
        return program_of(analyse_program(inputs_of({"main": text})), frozenset()).codes
    except CompilationFailed as failed:
        raise AssertionError("\n".join(map(render, failed.diagnostics))) from None


class _Runtime:
    """A copy of Trio, of the runtime and of `node`."""

    active: _Runtime

    def __init__(self) -> None:
        self.clock: Callable[[], float] = _monotonic
        self.modules: dict[str, ModuleType] = {}
        self._size = 0
        self._hooks = sys.get_asyncgen_hooks()

    def enter(self) -> None:
        old = _Runtime.active
        if old is self:
            return
        if len(sys.modules) != old._size:
            old.modules = {
                name: module
                for name, module in sys.modules.items()
                if name == _NODE or name.partition(".")[0] in ("meshrt", "trio", "this_node")
            }
        for name in old.modules.keys() - self.modules.keys():
            del sys.modules[name]
        sys.modules.update(self.modules)
        self._size = len(sys.modules)
        old._hooks = sys.get_asyncgen_hooks()
        sys.set_asyncgen_hooks(*self._hooks)
        _Runtime.active = self


_HOST = _Runtime.active = _Runtime()
_spare: list[_Runtime] = []


def prepare_process() -> None:
    """Let this OS process run clusters. It is unfit for other tests afterwards."""
    time.monotonic = lambda: _Runtime.active.clock()
    # Each copy of Trio would take these over from the others.
    signal.set_wakeup_fd = lambda *_arguments, **_options: -1
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    for name in [name for name in os.environ if name.startswith("MESH_")]:
        del os.environ[name]
    os.environ["MESH_WORKFLOW_DRAIN_MS"] = "0"


def _enter_spare_runtime() -> tuple[_Runtime, Any]:
    runtime = _spare.pop() if _spare else _Runtime()
    runtime.enter()
    if _NODE not in sys.modules:
        import_module(_NODE)
        gc.freeze()
    return runtime, sys.modules[_NODE]


class Cluster:
    """A store and its nodes. Each step calls `perform(node, run, step, argument)`.

    Attributes:
        now: The wall-clock time in milliseconds.
        seconds: The monotonic time.
        nodes: Each `Node` by name.
        hanging: For each run whose step does not return, the name of the node.
        log, crashes: The log lines and the crashes of all nodes.
    """

    def __init__(self, perform: Callable[[str, str, str, int], int]) -> None:
        self.perform = perform
        self.now = EPOCH
        self.seconds = 1000.0
        self.database = Database(MEMORY, False, lambda: self.now)
        self.nodes: dict[str, Any] = {}
        self.hanging: dict[str, str] = {}
        self.log: list[str] = []
        self.crashes: list[BaseException] = []
        self._runtimes: dict[str, _Runtime] = {}

    def join(self, name: str, source: str, *, is_forced: bool) -> str:
        """Start a node, and return the message of its refusal or ""."""
        codes = compile_source(source)
        if is_forced:
            os.environ["MESH_SCHEMA_CHECK"] = "warn"
        runtime, module = _enter_spare_runtime()
        self._runtimes[name] = runtime
        node = self.nodes[name] = module.Node(self, name, codes)
        runtime.clock = node.clock.current_time
        try:
            node.run(self.seconds)
            self._run_until(lambda: node.driver.is_stopped or node.driver.admission.is_complete())
        finally:
            os.environ.pop("MESH_SCHEMA_CHECK", None)
        self.database.connection.executescript(_DISTINCT_OFFERS)
        self._expect_new_members()
        if node.driver.is_stopped:
            self._exit(name)
        return node.driver.writer.refusal

    def leave(self, name: str) -> None:
        """Stop a node in order, which interrupts its steps."""
        node = self.nodes[name]
        node.leave()
        self._run_until(lambda: node.driver.is_stopped)
        self._exit(name)

    def _expect_new_members(self) -> None:
        for node in self.nodes.values():
            node.is_idle = False

    def _exit(self, name: str) -> None:
        self.hanging = {id_: node for id_, node in self.hanging.items() if node != name}
        self._expect_new_members()
        runtime = self._runtimes.pop(name)
        runtime.enter()
        try:
            self.nodes.pop(name).run(None)
        finally:
            _HOST.enter()
        if not self.crashes:
            _spare.append(runtime)

    def close(self) -> None:
        for name in [*self.nodes]:
            self._exit(name)
        self.database.close()

    def check(self, source: str) -> dict[str, Any]:
        """Return the first problem that `meshc workflows check` finds in each run."""
        codes = compile_source(source)
        runtime, module = _enter_spare_runtime()
        try:
            return module.check(self, codes)
        finally:
            _HOST.enter()
            _spare.append(runtime)

    def settle(self) -> None:
        """Run the nodes until they have done all work that is due."""

        def is_settled() -> bool:
            if any(node.inbox or not node.is_idle for node in self.nodes.values()):
                return False
            active = self._select(
                "SELECT key FROM _mesh_store_runs "
                "WHERE state NOT IN ('waiting', 'blocked', 'completed')"
            )
            due = self._select(f"SELECT 1 FROM _mesh_store_messages WHERE due <= {self.now}")
            return not due and all(decode_key(key) in self.hanging for (key,) in active)

        if self.nodes:
            self._run_until(is_settled)

    def _run_until(self, condition: Callable[[], bool]) -> None:
        deadline = self.seconds + _PATIENCE
        is_short = True
        try:
            while True:
                self.seconds += _SHORT_SLICE if is_short else _LONG_SLICE
                for name, node in self.nodes.items():
                    if node.inbox or not (is_short and node.is_idle):
                        self._runtimes[name].enter()
                        node.run(self.seconds)
                if self.crashes:
                    raise self.crashes[0]
                if condition():
                    return
                assert self.seconds < deadline, f"the nodes make no progress: {self.statuses()}"
                is_short = any(node.inbox for node in self.nodes.values())
        finally:
            _HOST.enter()

    def _select(self, sql: str) -> list[Any]:
        return self.database.connection.execute(sql).fetchall()

    def statuses(self) -> dict[str, Status]:
        """Return the status of each stored run."""
        sql = "SELECT key, state FROM _mesh_store_states WHERE type LIKE '@workflow %' ORDER BY key"
        return dict(_decode(*row) for row in self._select(sql))


@lru_cache(256)
def _decode(key: bytes, state: bytes) -> tuple[str, Status]:
    record = Record.from_stored(decode_term(state))
    result = decode_term(record.result.data) if record.state == "completed" else None
    version = getattr(record, "version", "")
    return decode_key(key), Status(record.state, record.due, result, version, record.error)
