"""The program of a machine: its start, its replacement, its exit, and the calls of `Sim.on`."""

import re
import signal
import sys
from collections.abc import Callable, Generator
from copy import deepcopy
from importlib import import_module
from math import inf
from types import FunctionType
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from meshrt.sim import failures, outages, patches
from meshrt.sim.code.build_entry import BuildEntry
from meshrt.sim.code.builds import BUILDS, TEST_BUILD, Build, build_at
from meshrt.sim.code.isolates import IMPORTER, Isolate
from meshrt.sim.code.linking import ENTRY_MODULE, Copy, copy_of
from meshrt.sim.coverage import ACTION_SECONDS
from meshrt.sim.fault_window import mark_fault
from meshrt.sim.kernel import Incarnation, Machine, Waiter, mesh_position, sim
from meshrt.sim.outside_keys import guard_key_pids
from meshrt.sim.results import TEST
from meshrt.values import Err, Ok, Panic, Variant
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.process.api import Process

SPARE: Final[dict[Build, list[Isolate]]] = {}
"""The isolates that were made in advance."""

CALLERS: Final[dict[tuple[Incarnation, int], str]] = {}
"""For each process that `Sim.on` has started, by incarnation and number, the calling machine."""

# The modules that every machine needs.
_RUNTIME: Final = (
    *("meshrt.program.startup", "meshrt.process.lifecycle", "meshrt.process.core.trio_call"),
    *("meshrt.process.observe.interception", "meshrt.process.observe.value_preview"),
    "meshrt.process.multicore.serialization",
)

_CALL_SECONDS: Final = 60.0
"""The virtual time of a call of `Sim.on`.

Limit (simulation, seconds): The call returns `Err("timeout")`.
"""

_ACTION_POLL_MS: Final = 50

_AFTERMATH_SECONDS: Final = 10.0
"""The virtual time for which the machines keep running after the test's function has returned.

Limit (simulation, seconds): The run passes, so a later panic goes unnoticed.

It is longer than the default timeout of a call.
"""

_AFTERMATH_STEPS: Final = 1000
"""The scheduling steps for which the machines keep running after the test's function has returned.

Limit (simulation, steps): The run passes, so a later panic goes unnoticed.

This bounds the cost of a busy program, and unlike CPU time it is the same on every computer.
"""

# The delay of `Sim.on`, in which a machine that has just started gets to run its `main`.
_CALL_DELAY: Final = 0.001

# For each incarnation that is still evaluating its `let`s, the actions that wait for that.
_starting: Final[dict[Incarnation, list[Callable[[], object]]]] = {}

# For each incarnation, the first exception that has terminated its `main` or requested its exit.
_exit_causes: Final[dict[Incarnation, BaseException]] = {}

# The incarnations that have exited with the error of an outage, and wait for its repair.
_exited_in_outage: Final[list[Incarnation]] = []


class _Program(NamedTuple):
    """A build and the function that a machine runs on it, or None for the build's `main`."""

    build: Build
    function: Copy | None


# The program that each machine runs at its next start.
_programs: Final[dict[Machine, _Program]] = {}

# The function of each incarnation. A deployment may replace the machine's program before it runs.
_functions: Final[dict[Incarnation, Copy | None]] = {}


def new_isolate(build: Build) -> Isolate:
    """Create an isolate with a program and the parts of the runtime that it will need.

    These parts depend only on the program, and never on earlier runs, because the runtime behaves
    differently once certain modules are loaded.
    """
    isolate = Isolate(build)
    with isolate.entered():
        for name in build.preloaded or (*build.modules, *_RUNTIME):
            import_module(name)
        if not build.preloaded:
            from meshrt.cluster.node.preload import preload, preload_library

            preload_library()
            if "meshrt.sql.pool" in sys.modules:
                # A simulated pool can open no other database, and an import in each run is slow.
                import_module("meshrt.sql.sqlite.session")
            if "meshrt.cluster.node.driver" in sys.modules:
                preload()
            build.preloaded = [name for name in isolate.imported if name in isolate.modules]
        isolate.is_preloaded, isolate.imported = True, []
    return isolate


def _take_isolate(build: Build) -> Isolate:
    sim.starts[build.name] = sim.starts.get(build.name, 0) + 1
    return SPARE[build].pop() if SPARE.get(build) else new_isolate(build)


def _program_of(function: Any) -> _Program:
    """Return the program for an argument of `Sim.start` or `Sim.deploy`."""
    if not isinstance(function, BuildEntry):
        return _Program(IMPORTER.active.build, copy_of(function))
    return _Program(build_at(function.path), function.function and copy_of(function.function))


def start_test(function: bytes) -> Isolate:
    """Start the test's machine with a function from the test process, and return its isolate."""
    machine, isolate = Machine(TEST, {}), _take_isolate(BUILDS[TEST_BUILD])
    _programs[machine] = _Program(isolate.build, Copy(function, isolate))
    _boot_in(isolate, machine)
    return isolate


def add(name: str, function: Callable[[], Any], environment: dict[str, str]) -> None:
    """Add a machine and start it. Panics if an argument is invalid or cannot be copied."""
    if not re.fullmatch(r"[a-z]([a-z0-9-]{0,61}[a-z0-9])?", name) or name in (TEST, "localhost"):
        raise Panic(
            f'Sim.start: "{name}" is not a valid machine name. Use lowercase letters, digits and '
            f'hyphens, and start with a letter. "{TEST}" and "localhost" are reserved'
        )
    if name in sim.machines:
        raise Panic(f'Sim.start: the machine "{name}" already exists. Use `Sim.restart`')
    for variable, value in environment.items():
        if not variable or "=" in variable or "\0" in variable + value:
            raise Panic(
                f"Sim.start: invalid environment variable {variable!r}. A name must not be empty "
                "or contain `=`, and neither a name nor a value may contain a NUL character"
            )
    machine = Machine(name, environment)
    install(machine, function)
    boot(machine)


def install(machine: Machine, function: Callable[[], Any]) -> str:
    """Set the program for the next starts of `machine`, and return the title of its build."""
    _programs[machine] = _program_of(function)
    return _programs[machine].build.title


def uses_module(name: str) -> bool:
    """Return whether the caller has loaded a module of the runtime, or a machine's build does."""
    return name in sys.modules or any(name in build.preloaded for build, _ in _programs.values())


def boot(machine: Machine) -> None:
    """Start a new incarnation of `machine`."""
    if machine.starts:
        # The machine is no longer down, and its last incarnation is no longer paused.
        mark_fault(machine)
        mark_fault(machine.incarnation)
    _boot_in(_take_isolate(_programs[machine].build), machine)


def _boot_in(isolate: Isolate, machine: Machine) -> None:
    def enter() -> None:
        if IMPORTER.active is not isolate:
            isolate.enter()
            for hook in patches.SWITCH:
                hook(incarnation)

    sim.machines[machine.name] = machine
    incarnation = Incarnation(machine, _run_program, enter)
    _functions[incarnation] = _programs[machine].function
    _starting[incarnation] = []
    if machine.name != TEST:
        build = "" if isolate.build.name == TEST_BUILD else f" {isolate.build.title}"
        sim.record(machine.name, "start", f"started{build}")


def _run_program() -> None:
    """Run the program of the current incarnation, as `startup.start` does in production."""
    from meshrt.process.core.test_mode import TEST_MODE
    from meshrt.program.startup import check_program_settings, run
    from meshrt.system.loading.loader import start_logging

    incarnation = sim.running
    # SIGTERM has its default effect until the runtime installs its handler.
    incarnation.terminate = lambda: exit_program(128 + signal.SIGTERM)
    TEST_MODE.is_active = incarnation.name == TEST
    for hook in patches.START:
        hook(incarnation)
    if not check_program_settings():
        exit_program(1)
    start_logging()
    exit_program(run(_main, admin=True))


def exit_program(status: int) -> None:
    """Terminate the running incarnation with an exit status. This does not return."""
    incarnation = sim.running
    sim.record(incarnation.name, "exit", f"exited with status {status}")
    if outages.explains(failures.examine_exit(status, _exit_causes.get(incarnation))):
        _exited_in_outage.append(incarnation)
        # The outage may have been repaired while the program was shutting down.
        sim.at(sim.now, restart_after_outages)
    incarnation.kill()
    incarnation.suspend(sim.now)


def restart_after_outages() -> None:
    """Restart the programs that a repaired outage has terminated, as a service manager would."""
    for incarnation in [*_exited_in_outage]:
        if not outages.affects(incarnation.name):
            _exited_in_outage.remove(incarnation)
            is_latest = incarnation is incarnation.machine.incarnation
            if is_latest and not (incarnation.is_stopping or incarnation.stays_down):
                sim.record("", "fault", f"restart {incarnation.name}")
                boot(incarnation.machine)


@preemptible_in_callback
def _main(me: Process) -> Generator[Any, Any]:
    from meshrt.process.api import ExitSignal, Suspending
    from meshrt.process.core.entry_points import code_of
    from meshrt.process.core.suspending import call
    from meshrt.system.crash.report import check_end
    from meshrt.system.loading.loader import EVALUATING_LETS
    from meshrt.testing.unchecked_values import unchecked_result

    incarnation = sim.running
    try:
        EVALUATING_LETS.append(None)
        for name in IMPORTER.active.build.modules:
            names = vars(sys.modules[name])
            if initialize := names.get("__mesh_init__"):
                initialize()
                # `__mesh_main__` would evaluate the `let`s again.
                names["__mesh_init__"] = lambda: None
        EVALUATING_LETS.pop()
        for action in _starting.pop(incarnation):
            post_when_started(incarnation, action)
        copy = _functions[incarnation]
        function = _main_of_build() if copy is None else copy.load()
        value = yield from call(me, function)
        check_end(value, code_of(function, ()), of_main=True)
        if incarnation.name == TEST and (message := unchecked_result(value)):
            sim.fail("assertion", message)
        if incarnation.name != TEST and isinstance(value, FunctionType | Suspending | BuildEntry):
            message = (
                f'the program of the machine "{incarnation.name}" returned a function instead of '
                "calling it. Pass that function itself, without `fn ->` around it"
            )
            sim.fail("panic", message)
    except (Exception, ExitSignal, SystemExit) as failure:
        if incarnation.name == TEST:
            failures.fail_with(failure)
        note_exit_cause(failure)
        raise
    if incarnation.name == TEST:
        yield from _await_actions(me)
        _check_end_state()
        yield from _watch_aftermath(me)


def _await_actions(me: Process) -> Generator[Any, Any]:
    """Let the functions of `Sim.at` that have begun finish, so that their checks count."""
    sim.has_test_returned = True
    deadline = sim.now + ACTION_SECONDS
    while sim.running_actions and sim.now < deadline:
        yield from me.sleep(_ACTION_POLL_MS)


def _main_of_build() -> Any:
    from meshrt.process.api import Suspending

    main = vars(sys.modules[ENTRY_MODULE])["__mesh_main__"]
    return Suspending(main) if main.__code__.co_argcount else main


def _check_end_state() -> None:
    """Perform the last checks, because the function of `Sim.run` has returned."""
    for incarnation in _starting:
        # `Sim.chaos` may have paused a machine from its start until now.
        if incarnation.alive and not (incarnation.paused or incarnation.number or sim.chaos_calls):
            message = (
                f'the test returned before the machine "{incarnation.name}" could run. '
                "Wait for it with `Sim.eventually`, `Sim.on` or `Timer.sleep`"
            )
            sim.fail("panic", message)
    # An invariant may depend on files or on the time, which change without a note.
    sim.notify_observers()
    sim.yield_to_due_events()


def _watch_aftermath(me: Process) -> Generator[Any, Any]:
    """Let the machines run on, so that a panic in their unfinished work fails the run. Then finish.

    Nothing else of that time counts. In particular, the invariants are no longer checked, because
    the test no longer maintains their conditions.
    """
    sim.provisional = sim.result()._replace(coverage=deepcopy(sim.coverage))
    deadline, last_step = sim.now + _AFTERMATH_SECONDS, sim.steps + _AFTERMATH_STEPS

    def poll() -> None:
        if sim.now >= deadline or sim.steps >= last_step:
            sim.finish()
        sim.at(sim.now + _ACTION_POLL_MS / 1000, poll)

    poll()
    # The exit of a linked process must not stop the test's machine.
    me.trap_exit = True
    yield from Waiter(me).wait(inf)


def note_exit_cause(cause: BaseException) -> None:
    """Keep the first exception that terminates the running machine's program, for the report."""
    _exit_causes.setdefault(sim.running, cause)


@patches.each_copy("meshrt.system.run_mode")
def _set_run_mode(_module: object) -> None:
    from meshrt.system.run_mode import RUN_MODE

    RUN_MODE.is_simulated = True


def post_when_started(incarnation: Incarnation, action: Callable[[], object]) -> None:
    """Post `action` to `incarnation` once it has evaluated its `let`s and begun its `main`."""
    if incarnation in _starting:
        _starting[incarnation].append(action)
    else:
        sim.at(sim.now + _CALL_DELAY, lambda: incarnation.post(action))


def terminate(incarnation: Incarnation) -> None:
    """Send SIGTERM to `incarnation` once, even if it is still evaluating its `let`s."""
    # A second signal would kill the program, although the test has only asked for graceful stops.
    if incarnation.is_stopping:
        return
    incarnation.is_stopping = True
    mark_fault(incarnation.machine, inf)
    # The program replaces `terminate` when it starts, so the attribute is read late.
    sim.at(sim.now + _CALL_DELAY, lambda: incarnation.post(lambda: incarnation.terminate()))


def call_on(me: Process, machine: Machine, function: Any) -> Generator[Any, Any, Variant]:
    """Call `function` in a new process on `machine`, as `Sim.on` describes."""
    copy, target = copy_of(function), machine.incarnation
    if not target.alive:
        return Err("down")
    waiter = Waiter(me)
    caller, position = sim.running.name, mesh_position(sys._getframe())

    @preemptible_in_callback
    def run(process: Process) -> Generator[Any, Any]:
        from meshrt.process.core.suspending import call

        CALLERS[target, process.number] = caller
        if me in sim.pollers:
            sim.pollers[process] = None
            process.at_exit(sim.pollers.pop)
        result = yield from call(process, copy.load())
        try:
            waiter.wake(copy_of(Ok(result), "the result of `Sim.on`"))
        except Panic as failure:
            sim.fail("panic", f"panic: {failure.message}", position=position)

    def start() -> None:
        from meshrt.process.api import scheduler, spawn

        def on_exit(process: Any) -> None:
            if not scheduler.exiting:
                waiter.wake(copy_of(Err(str(process.exit_reason.text))))

        if not scheduler.exiting:
            spawn(run).at_exit(on_exit)

    post_when_started(target, start)
    target.resources.append(waiter)
    try:
        reply = yield from waiter.wait(_CALL_SECONDS)
    finally:
        if target.alive:
            target.resources.remove(waiter)
    if reply is None:
        return Err("timeout" if target.alive else "down")
    result: Variant = reply.load()
    guard_key_pids()
    return result
