"""One node in virtual time. `cluster` imports a copy of this module with each copy of the runtime.

Only the clocks, the number of shards and the connections between nodes are replaced.
"""

import random
import sys
import time
from collections.abc import Callable, Mapping
from contextlib import nullcontext
from functools import partial
from importlib import import_module
from types import CodeType, SimpleNamespace
from typing import Any

import trio
from greenlet import getcurrent, greenlet
from trio.testing import MockClock

from meshrt.durable.entities import driver, runtime
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.schema.registry import SCHEMA_TEXTS
from meshrt.durable.schema.source_names import SOURCE_NAMES
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.shards import SHARDING
from meshrt.durable.workflows.admin.replay import Checker
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.process import lifecycle
from meshrt.process.api import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling import preemption
from meshrt.program import startup
from meshrt.system import log
from meshrt.system.crash.report import EXAMINE
from meshrt.system.loading import loader
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.wall_clock import wall_clock
from meshrt.values.structs.workflows import Run, Signal

_run_trio = trio.run
_current: Any = None

# Generated code would find the wrong copy through the attribute of the shared package.
sys.modules["this_node"] = sys.modules[__name__]
driver.Send = lambda _receiver, _creation, batch: batch
SHARDING.count = 16
Settings.settling_time = 0.0
RUN_MODE.is_simulated = True
preemption.enabled = lifecycle._signals = nullcontext
log._emit = lambda *fields: _current.cluster.log.append(f"{_current.name}: {fields[-1]}")
EXAMINE.append(lambda failure: _current.cluster.crashes.append(failure))


def perform(id: str, step: str, argument: int) -> int:
    """Have the effect of a generated step."""
    return _current.cluster.perform(_current.name, id, step, argument)


class _Store(MemoryStore):
    def __init__(self, cluster: Any) -> None:
        super().__init__(None)
        self._database = cluster.database

    async def aclose(self) -> None:
        """Keep the database for the other nodes."""


def _load(codes: Mapping[str, CodeType]) -> Any:
    for registry in runtime.TYPES, WORKFLOWS, SCHEMA_TEXTS, SOURCE_NAMES:
        registry.clear()
    finder = loader.install(codes)
    try:
        return import_module("mesh.main")
    finally:
        sys.meta_path.remove(finder)


def check(cluster: Any, codes: Mapping[str, CodeType]) -> dict[str, Any]:
    """Return the first problem that `meshc workflows check` finds in each run."""

    async def find() -> dict[str, Any]:
        store = _Store(cluster)
        await store.open()
        verdicts = Checker(store, {}, 60).verdicts()
        return {id_: problems[0] async for _, id_, problems in verdicts if problems}

    getattr(_load(codes), "__mesh_init__", int)()
    return _run_trio(find)


class Node:
    """A node of a `Cluster`. It has a greenlet, and stands still between two calls.

    Attributes:
        clock: Its monotonic clock.
        inbox: The actions for its next `run`.
        versions: The digest of each workflow, or "" if the runtime has no versions.
        is_idle: Whether it had its shards and no requests after the last `run`.
    """

    def __init__(self, cluster: Any, name: str, codes: Mapping[str, CodeType]) -> None:
        global _current
        _current = self
        self.cluster = cluster
        self.name = name
        self.clock = MockClock(autojump_threshold=0)
        self.clock.jump(cluster.seconds)
        self.inbox: list[Callable[[], object]] = []
        self.is_idle = False
        self._requests: list[Process] = []
        self._caller = getcurrent()
        self._main = greenlet(lambda _until: self._run_program(codes))
        # A node is also the session through which the others reach it.
        self.creation = 0
        self.connection = self

    def send(self, batch: object) -> None:
        self.inbox.append(lambda: self.driver.is_stopped or self.driver.receive(batch))

    def run(self, until: float | None) -> None:
        """Run up to a monotonic time. With None, exit."""
        self._main.switch(until)

    def _run_program(self, codes: Mapping[str, CodeType]) -> None:
        nodes = self.cluster.nodes
        sessions = SimpleNamespace(
            all=lambda: [node for node in nodes.values() if node is not self], find=nodes.get
        )
        peers = SimpleNamespace(
            name=self.name, is_started=True, sessions=sessions, introduce=lambda *_: None
        )
        driver.CURRENT_NODE = SimpleNamespace(
            value=SimpleNamespace(cluster=peers, now=0, flush=int)
        )
        runtime.configured_store = partial(_Store, self.cluster)
        trio.run = partial(_run_trio, clock=self.clock)
        # Trio shuffles the tasks that are ready.
        trio._core._run._r = random.Random(0)
        assert startup.run(partial(self._serve, _load(codes)), halt=True) == 0

    def _serve(self, module: Any, me: Process) -> None:
        wall_clock.stop()
        wall_clock.advance_to(self.cluster.now)
        module.__mesh_main__(me)
        self.versions = {
            w.name.removeprefix("Main."): w.version.digest if hasattr(w, "version") else ""
            for w in WORKFLOWS.values()
        }
        self.driver = runtime.current_driver()
        self.driver.on_refused.clear()
        self._dispatcher = current_dispatcher()
        self._main = getcurrent()
        sleep = Suspending(Process.trio)
        while (until := self._caller.switch()) is not None:
            wall_clock.advance_to(self.cluster.now)
            while self.inbox:
                self.inbox.pop(0)()
            sleep(trio.sleep_until, until)
            self._requests = [process for process in self._requests if process.alive]
            self.is_idle = not self._requests and (self.driver.is_stopped or self._is_settled())
        self.driver.stop()
        scheduler.hooks.end(0)

    def _is_settled(self) -> bool:
        membership = self.driver.membership
        hosts = {member.node for member in membership.members.values() if member.types}
        return hosts == self.cluster.nodes.keys() and not (
            any(not call.is_long_poll for call in self.driver.host.caller.calls.values())
            or self.driver.host.owner.uncommitted
            or self._dispatcher._process
            or self._dispatcher._has_work()
            or any(self.driver.host.placement.shards_to_claim())
            or any(self.driver.host.placement.shards_to_release(time.monotonic()))
        )

    def _request(self, function: Callable[..., Any], *arguments: object) -> None:
        self.inbox.append(lambda: self._requests.append(spawn(function, *arguments)))

    def start(self, id: str, rounds: int, argument: int) -> None:
        self._request(api.start, id, WORKFLOWS["@workflow Main.flow"], rounds, argument)

    def signal(self, workflow: str, id: str, name: str, value: int) -> None:
        self._request(api.signal, Run(f"Main.{workflow}", id, "Int"), Signal(name, "Int"), value)

    def leave(self) -> None:
        self._request(Process.trio, self.driver.leave)

    def poll(self) -> None:
        """Look for due timers now, which saves the heartbeats until the next regular poll."""
        self.inbox += [self.driver.host.inbox.scanner.restart, self.driver.wake]
