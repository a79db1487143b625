"""A program with workflows, for tests of the real runtime on a store in memory.

Bodies and steps are plain functions that block. Each action of the test returns when the program is
idle again. The wall clock moves only with `Program.advance`.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

import pytest

from meshrt.cluster.terms.stored import decode_term
from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import RECORDED_CALLERS, EntityType
from meshrt.durable.entities.driver import Driver
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.inbox import Inbox
from meshrt.durable.store.interface import StoreError, encode_key
from meshrt.durable.workflows import client
from meshrt.durable.workflows.definition import define_step, define_workflow
from meshrt.durable.workflows.engine import executor, steps
from meshrt.durable.workflows.engine.execution import EXECUTIONS
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.durable.workflows.rules.record import Record
from meshrt.durable.workflows.rules.requests import Request
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.process.api import Process
from meshrt.process.core.process import PROCESSES, current
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system.crash.report import EXAMINE
from meshrt.system.muting import MUTED
from meshrt.system.wall_clock import wall_clock
from meshrt.values import Err, Panic, workflow_error
from meshrt.values.collections.map import Map
from meshrt.values.structs.workflows import Run, Signal
from tests.unit.durable.entities.driving import Steps
from tests.unit.durable.workflows.virtual_time import VirtualRuntime

HOUR = 3_600_000
WEEK = 7 * 24 * HOUR
GO = Signal("go", "Int")
CANCELLED = Err(workflow_error.Cancelled)
NOT_FOUND = Err(workflow_error.NotFound)
TIMEOUT = Err(workflow_error.Timeout)

# The functions of the module `Workflow`.
attempt = Suspending(api.attempt)
await_run = Suspending(api.await_run)
cancel = Suspending(api.cancel)
now = Suspending(api.now)
patched = Suspending(api.patched)
signal = Suspending(api.signal)
sleep = Suspending(api.sleep)
start = Suspending(api.start)
status = Suspending(api.status)
try_signal = Suspending(api.try_signal)

pause = Suspending(Process.sleep)


def receive(ms: int = 2**62) -> Any:
    """Wait for the signal `GO`."""
    return Suspending(api.receive)(GO, ms)


def start_with(**options: Any) -> Suspending:
    """Return `Workflow.start` with options. The tags are a dict."""
    if "tags" in options:
        options["tags"] = Map(options["tags"])
    return Suspending(partial(api.start, **options))


def panic() -> None:
    raise Panic("a bug")


class FakeStep:
    """A step that adds its name and its arguments to the program's effects.

    Attributes:
        failures: The number of the next attempts that fail.
        is_slow: Whether an attempt waits for `finish`.
        keys, processes: The idempotency key and the process of each attempt.
    """

    def __init__(
        self,
        program: Program,
        name: str,
        result: Callable[[], Any] = lambda: None,
        *,
        failures: int = 0,
        is_slow: bool = False,
        **options: Any,
    ) -> None:
        self._program = program
        self._name = name
        self._result = result
        self._call = Suspending(define_step(f"Main.{name}", self._run, "()", "()", **options))
        self.failures = failures
        self.is_slow = is_slow
        self.keys: list[str] = []
        self.processes: list[Process] = []

    def __call__(self, *arguments: Any) -> Any:
        return self._call(*arguments)

    def _run(self, me: Process, *arguments: Any) -> Steps:
        self._program.effects.append(" ".join(map(str, (self._name, *arguments))))
        self.keys.append(steps.RUNNING_STEPS[me].key.text)
        self.processes.append(me)
        if self.is_slow:
            yield from me.receive()
        if self.failures:
            self.failures -= 1
            api.retry("busy")
        return self._result()

    @property
    def running(self) -> list[Process]:
        """The processes of the attempts that run now."""
        return [process for process in self.processes if process.alive]

    def finish(self) -> None:
        """Let the oldest running attempt continue."""
        self._program.do(self.running[0].send, None)


class RunHandle:
    """A run, as its callers and operators see it."""

    def __init__(self, program: Program, run: Run) -> None:
        self._program = program
        self.run = run
        self.address = client.address_of(run)

    def request(self, handler: str, *arguments: Any) -> Any:
        """Send a request in the form that other nodes use, and return the reply."""
        request = Request(unknown_fields=arguments)
        request.TAG = handler
        return self._program.do(
            Suspending(client.send), self._program.driver, self.address, request
        )

    def signal(self, value: Any = 0) -> None:
        self._program.do(signal, self.run, GO, value)

    def cancel(self) -> None:
        self._program.do(cancel, self.run)

    def force_cancel(self) -> None:
        self.request("cancel", True, "")

    def resume(self) -> None:
        self.request("resume")

    @property
    def result(self) -> Any:
        """The result of `Workflow.await` without a wait."""
        return self._program.call(await_run, self.run, 0)

    @property
    def record(self) -> Record:
        return Record.from_stored(self.request("result"))

    def _select(self, sql: str) -> list[Any]:
        return self._program.sql(sql, self.address[0], encode_key(self.run.id))

    @property
    def state(self) -> str:
        """The state in the store's index, which is also readable while the runtime is stopped."""
        return self._select("SELECT state FROM _mesh_store_runs WHERE type = ? AND key = ?")[0]

    @property
    def entries(self) -> list[Entry]:
        """The stored entries of the journal, without the input."""
        sql = """
            SELECT data FROM _mesh_store_journal
            WHERE type = ? AND key = ? AND length(stream) = 32 ORDER BY position"""
        return [Entry.decode(data) for data in self._select(sql)[1:]]

    @property
    def journal(self) -> list[str]:
        return [f"{entry.operation} {entry.outcome}" for entry in self.entries]


class Program(VirtualRuntime):
    """The program of a test.

    Attributes:
        effects: The steps and the entity handlers that have run, in order.
        requests: The handler of each entity call, or the command if the call is an advance.
        crashes: The failures that were reported.
    """

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        super().__init__(monkeypatch)
        self._monkeypatch = monkeypatch
        self.effects: list[str] = []
        self.requests: list[str] = []
        self.crashes: list[BaseException] = []
        self.step = partial(FakeStep, self)
        self._interceptors: dict[str, list[Callable[[Call, Callable[[], None]], None]]] = {}
        self._store: Any = None
        make_call = Driver.call

        def intercept(driver: Driver, me: Process, call: Call) -> Steps:
            name = call.fields[2]
            if name == "advance":
                name = decode_term(call.fields[4])[0][1]
            self.requests.append(name)
            if interceptors := self._interceptors.get(name):
                interceptors.pop(0)(call, Suspending(lambda me: make_call(driver, me, call)))
            else:
                yield from make_call(driver, me, call)

        monkeypatch.setattr(Driver, "call", intercept)
        monkeypatch.setattr("meshrt.system.crash.report.EXAMINE", [*EXAMINE, self.crashes.append])

    # Definitions.

    def workflow(self, *parts: Callable[..., Any], name: str = "flow", **options: Any) -> Workflow:
        """Define or replace a workflow that calls `parts` in order, and returns the last result."""

        def body(_me: Process, *arguments: Any) -> Any:
            return [part(*arguments) for part in parts][-1]

        return define_workflow(f"Main.{name}", body, "()", "()", **options)

    def undo(self, name: str = "undo", **options: Any) -> Callable[[], None]:
        """Return a part of a body that registers a step as a compensation."""
        return partial(api.on_failure, self.step(name, **options))

    def counter(self, reply: Callable[[int], Any] = int) -> Callable[..., Any]:
        """Define an entity type, and return its call `add(key, *ignored)`."""

        def add(_me: Process, count: int, *_arguments: Any) -> tuple[int, Any]:
            self.effects.append("add")
            return count + 1, reply(count + 1)

        counters = EntityType("Main.Counter", lambda _me, _key: 0, key_type="Int", state_type="Int")
        send = counters.call("add", add)
        return lambda key=0, *rest, **options: Suspending(partial(send, **options))(key, *rest)

    # Actions.

    def do(self, function: Callable[..., Any], *arguments: Any) -> Any:
        """Call a function in `main`, and return its result when the program is idle."""
        result = self.call(function, *arguments)
        self.wait(30)
        return result

    def in_background(self, function: Callable[..., Any], *arguments: Any) -> list[Any]:
        """Call a function in a new process. Return a list that receives its result."""
        results: list[Any] = []
        self.do(spawn, lambda _me: results.append(function(*arguments)))
        return results

    def wait(self, ms: int) -> None:
        """Move the monotonic clock."""
        self.call(pause, ms)

    def advance(self, ms: int) -> None:
        """Move the wall clock in one jump, and wait until the due timers have been handled."""
        wall_clock.advance_to(wall_clock.now() + ms)
        self.wait(300)

    def advance_later(self, ms: int) -> None:
        """Move the wall clock after the same monotonic time, without keeping the program alive."""
        due = wall_clock.now() + ms
        scheduler.timers.start(self.seconds + ms / 1000, lambda _timer: wall_clock.advance_to(due))

    def start(self, workflow: Workflow, id: str = "a", *arguments: Any) -> RunHandle:
        return RunHandle(self, self.do(start, id, workflow, *arguments))

    def run(self, *parts: Callable[..., Any], **options: Any) -> RunHandle:
        """Define a workflow, and start a run of it."""
        return self.start(self.workflow(*parts, **options))

    def handle(self, workflow: Workflow, id: str = "a") -> RunHandle:
        return RunHandle(self, api.handle(id, workflow))

    # Faults.

    def after(self, request: str, action: Callable[[Call], object]) -> None:
        """Call `action` between the commit of the next such request and its reply."""

        def interceptor(call: Call, send: Callable[[], None]) -> None:
            send()
            action(call)

        self._interceptors.setdefault(request, []).append(interceptor)

    def fail(self, request: str, status: int, *, is_applied: bool = False, **fields: Any) -> None:
        """Make the next such request fail with a `protocol` status and further fields of `Call`."""

        def interceptor(call: Call, send: Callable[[], None]) -> None:
            if is_applied:
                send()
            for name, value in dict(status=status, data=None, value="a fault", **fields).items():
                setattr(call, name, value)

        self._interceptors.setdefault(request, []).append(interceptor)

    @contextmanager
    def holding_casts(self) -> Iterator[None]:
        """Leave the stored messages in the store within this context."""
        with self._monkeypatch.context() as patch:
            patch.setattr(Inbox, "is_open", False)
            yield

    @contextmanager
    def initializing(self) -> Iterator[None]:
        """Behave within this context as if a top-level `let` were being evaluated."""
        with self._monkeypatch.context() as patch:
            patch.setattr(TEST_MODE, "is_active", False)
            patch.setattr("meshrt.durable.entities.driver.EVALUATING_LETS", [object()])
            self.wait(300)
            yield

    @contextmanager
    def without_slots(self) -> Iterator[None]:
        """Make the runs of all workflows wait for a slot within this context."""
        dispatcher = self.call(current_dispatcher)
        dispatcher.pause(WORKFLOWS)
        yield
        self.do(dispatcher.unpause)

    def disconnect_store(self) -> None:
        """Make the store unavailable from now on."""

        async def fail(*_arguments: Any) -> None:
            raise StoreError("the connection is lost")

        for operation in "view", "commit", "resolve":
            self._monkeypatch.setattr(self.store, operation, fail)
        self.wait(600)

    def reconnect_store(self) -> None:
        """Undo `disconnect_store`."""
        for operation in "view", "commit", "resolve":
            self._monkeypatch.delattr(self.store, operation)
        self.wait(600)

    def evict(self) -> None:
        """Delete this member from the store, as another node would."""
        self.sql("DELETE FROM _mesh_store_members WHERE id = ?", self.member)
        self.sql("UPDATE _mesh_store SET claims_version = claims_version + 1")

    def add_peer(self, id: int, *workflows: Workflow, is_leaving: bool = False) -> None:
        """Add a member without shards. It never commits, so it is evicted after a second."""
        types = ", ".join(f'"{workflow.type}"' for workflow in workflows)
        sql = """
            INSERT INTO _mesh_store_members
            SELECT ?, 'peer', ?, ?, 1, age, life, '[]', '[]', schema_digest, schema_7
            FROM _mesh_store_members LIMIT 1"""
        self.sql(sql, id, f"[{types}]", is_leaving)
        self.wait(300)

    def wait_with_peers(self, ms: int) -> None:
        """Wait, and commit for the members of `add_peer`, so that they are not evicted."""
        for _ in range(ms // 500):
            self.sql("UPDATE _mesh_store_members SET seq = seq + 1 WHERE node = 'peer'")
            self.wait(500)

    def leave(self) -> list[None]:
        """Begin `Node.stop`. Return a list that is empty until the runtime has stopped."""
        return self.in_background(Suspending(Process.trio), self.driver.leave)

    def restart(self) -> None:
        """Stop the runtime in order if it is running, and start a new one."""
        if driver := runtime.running_driver():
            self.call(Suspending(Process.trio), driver.leave)
        self.do(runtime.current_driver)

    def terminate(self) -> None:
        """Stop the program as SIGTERM does."""
        self.call(scheduler.hooks.end, 0)
        self.join()

    def return_from_main(self) -> None:
        """Wait until the program exits by itself, as it does outside of a test."""
        self._monkeypatch.setattr(TEST_MODE, "is_active", False)
        self.join()

    # Inspection.

    @property
    def driver(self) -> Driver:
        return runtime.running_driver() or self.call(runtime.current_driver)

    @property
    def member(self) -> int:
        return self.driver.host.membership.me.id

    @property
    def store(self) -> Any:
        """The store, which outlives the program."""
        if self.is_running:
            self._store = runtime.sandbox().store
        return self._store

    @property
    def processes(self) -> list[Process]:
        """The live processes, except for `main`."""
        main = self.call(current)
        return [process for process in PROCESSES.values() if process is not main]

    def sql(self, sql: str, *parameters: Any) -> list[Any]:
        """Execute a statement on the store, and return its first column."""
        return [row[0] for row in self.store.connection().execute(sql, parameters).fetchall()]

    def join(self) -> None:
        self._store = self.store
        super().join()

    def check(self) -> None:
        """Assert that the runtime has not crashed, and has leaked no slot or execution."""
        assert [crash for crash in self.crashes if not isinstance(crash, Panic)] == []
        assert self.store.errors == []
        if self.is_running and runtime.running_driver():
            running = self.sql("SELECT key FROM _mesh_store_runs WHERE member = ?", self.member)
            assert current_dispatcher()._slots.used == len(running)
            if not self.processes:
                assert not (EXECUTIONS or RECORDED_CALLERS or MUTED)
                assert not (
                    current_dispatcher()._executors or executor._lingering or steps.RUNNING_STEPS
                )

    def close(self) -> None:
        """Stop the program at once."""
        if self.is_running:
            if driver := runtime.running_driver():
                self.call(driver.stop)
            self.terminate()
        if self._store is not None and (connection := self._store.connection()):
            connection.close()
