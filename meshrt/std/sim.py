"""`Sim`: deterministic simulation of a cluster in a test.

The implementation is in `meshrt.sim`, which is imported only when a simulation runs.
"""

import sys
lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.system.muting import MUTED
from meshrt.values import List, Map, Panic
lazy from meshrt.process.api import Process
lazy from meshrt.sim import failures, machines
lazy from meshrt.sim.code.build_entry import BuildEntry
lazy from meshrt.sim.code.builds import build_at
lazy from meshrt.sim.events import message_events
lazy from meshrt.sim.faults import deployment, rollout, scripted_faults
lazy from meshrt.sim.faults.chaos import run
lazy from meshrt.sim.faults.fault_plan import KINDS
lazy from meshrt.sim.harness import invariants
lazy from meshrt.sim.kernel import Machine, Simulation, mesh_position
lazy from meshrt.sim.world import external as world_external
lazy from meshrt.sim.world.files import shared_path
lazy from meshrt.values import Variant


def active_simulation() -> Simulation | None:
    """Return the simulation in which the caller runs, or None."""
    kernel = sys.modules.get("meshrt.sim.kernel")
    return None if kernel is None or kernel.sim.current is None else kernel.sim


def _simulation(function: str) -> Simulation:
    """Return the simulation in which the caller runs, or panic in the name of `function`."""
    sim = active_simulation()
    if sim is None:
        raise Panic(f"Sim.{function} was called outside a simulation. Call it inside `Sim.run`")
    return sim


def _machine(function: str, name: str) -> Machine:
    """Return a machine that `Sim.start` has started, or panic in the name of `function`."""
    machines = _simulation(function).machines
    # The first machine runs the test.
    machine_names = [*machines][1:]
    if name not in machine_names:
        hint = (
            f"The machines are {', '.join(machine_names)}"
            if machine_names
            else "Start it with `Sim.start`"
        )
        raise Panic(f'Sim.{function}: there is no machine "{name}". {hint}')
    return machines[name]


def _inject(function: str, *arguments: object) -> None:
    """Call the function of `meshrt.sim.faults.actions` with this name, and check the invariants."""
    _simulation(function)
    scripted_faults.inject(function, *arguments)


def _check_duration(function: str, ms: int) -> None:
    if ms < 0:
        raise Panic(f"Sim.{function}: the duration must not be negative, but is {ms} ms")


# ---------------------------------------------------------------- machines


@mesh("Sim.start/2", "(String, () -> T) -> ()", process=True)
def start(name: str, function: Callable[[], Any]) -> None:
    """Start a machine with the host name `name`, whose `main` is a copy of `function`.

    The machine evaluates its own top-level `let`s. Its environment is set up so that
    `Node.start_from_env()` joins the other machines. Panics if the name is taken or is not a host
    name, or if the function captures a pid or a connection.

    Example: Sim.start("c", Node.start_from_env)
    """
    start_with(name, Map.from_pairs(()), function)


@mesh("Sim.start", "(String, Map<String, String>, () -> T) -> ()", process=True)
def start_with(name: str, environment: Map, function: Callable[[], Any]) -> None:
    """Start a machine with additional environment variables.

    Example: Sim.start("c", %{"MESH_NODE_ROLES" => "gpu"}, Node.start_from_env)
    """
    _simulation("start")
    machines.add(name, function, dict(environment.pairs()))


@mesh("Sim.external", "(String, () -> T) -> ()", suspends=True)
def external(me: Process, host: str, function: Callable[[], Any]) -> Generator[Any, Any]:
    """Start a machine that represents another system, such as a payment provider.

    Its `main` is a copy of `function`, which usually calls `HTTP.serve`. An `http` or `https` URL
    with this host and no port reaches its first server. The call waits until that server listens,
    for at most 1 virtual second. The machine is not part of the cluster, and `Sim.chaos` keeps it
    running. It starts no runs of the program's schedules. Panics if `host` is taken or is not a
    host name, or if the function captures a pid or a connection.

    Example: Sim.external("bank.example", fn -> HTTP.serve(HTTP.router(), 80) end)
    """
    _simulation("external")
    yield from world_external.start(me, host, function)


@mesh("Sim.on", "(String, () -> T) -> Result<T, String>", suspends=True)
def on(me: Process, name: str, function: Callable[[], Any]) -> Generator[Any, Any, Variant]:
    """Call a copy of `function` in a new process on a machine, and return a copy of its result.

    The call does not use the network. Returns `Err("down")` if the machine is down or goes down,
    `Err("timeout")` after 60 virtual seconds, and `Err(reason)` if the process exits early without
    failing the run. The only pids that can be copied are those of the keys of sharded services.

    On a machine with another build, the function uses that build's version of each definition of
    the project. The run fails if that version is missing or has other types.

    Example: Sim.on("a", fn -> File.exists("menu.txt") end)  # => Ok(false)
    """
    machine = _machine("on", name)
    call = machines.call_on(me, machine, function)
    return (yield from message_events.trace_call_on(machine, call))


@mesh("Sim.crash", "(String) -> ()", process=True)
def crash(name: str) -> None:
    """Kill a machine's program, like `kill -9`.

    No `terminate` clause runs, peers see their connections close, and open transactions roll back.
    It has no effect on a machine that is down.

    Example: Sim.crash("a")
    """
    _machine("crash", name)
    _inject("crash", name)


@mesh("Sim.stop", "(String) -> ()", suspends=True)
def stop(me: Process, name: str) -> Generator[Any, Any]:
    """Shut a machine's program down gracefully, like SIGTERM, and wait until it has exited.

    Requests in flight finish first, including those of `HTTP.dispatch` inside `Sim.on`.
    A paused machine handles the signal when it is resumed, and the call does not wait for that.

    Example: Sim.stop("a")
    """
    _machine("stop", name)
    yield from scripted_faults.stop(me, name)


@mesh("Sim.restart", "(String) -> ()", process=True)
def restart(name: str) -> None:
    """Start a machine's program again, with fresh memory and the same files.

    A machine that is still running crashes first.

    Example: Sim.restart("a")
    """
    _machine("restart", name)
    _inject("restart", name)


@mesh("Sim.pause", "(String) -> ()", process=True)
def pause(name: str) -> None:
    """Freeze a machine's program until `Sim.resume`, like SIGSTOP.

    It keeps its locks and connections, and incoming data waits.

    Example: Sim.pause("a")
    """
    _machine("pause", name)
    _inject("pause", name)


@mesh("Sim.resume", "(String) -> ()", process=True)
def resume(name: str) -> None:
    """Continue a paused machine, like SIGCONT. It has no effect on one that is not paused.

    Example: Sim.resume("a")
    """
    _machine("resume", name)
    _inject("resume", name)


@mesh("Sim.skew", "(String, Int) -> ()", process=True)
def skew(name: str, ms: int) -> None:
    """Move a machine's wall clock forward by `ms` milliseconds, or back if `ms` is negative.

    The offsets add up and survive a restart. They do not affect the monotonic clock or timers.

    Example: Sim.skew("a", -500)
    """
    _machine("skew", name)
    _inject("skew", name, ms)


# ---------------------------------------------------------------- builds


@mesh("Sim.build/1", "(String) -> (() -> ())", process=True)
def build(path: str) -> BuildEntry:
    """Return the `main` of the project in the directory `path`, for `Sim.start` and `Sim.deploy`.

    The machine then has the modules, types and Python files of that build. `path` is relative to
    the root of the test's project, so `"."` is the current build. The test fails if the directory
    is missing or does not compile. The result panics if it is called.

    Example: Sim.deploy("a", Sim.build("."))
    """
    return build_with(path, None)


@mesh("Sim.build", "(String, () -> T) -> (() -> T)", process=True)
def build_with(path: str, function: Callable[[], Any] | None) -> BuildEntry:
    """Return `function` as the `main` of a machine that runs the build in `path`.

    The function uses that build's version of each definition of the project, as with `Sim.on`.

    Example: Sim.start("c", Sim.build(".", Node.start_from_env))
    """
    if not path or "\0" in path:
        raise Panic(f'Sim.build: {path!r} is not a path. The current build is "."')
    if isinstance(function, BuildEntry):
        raise Panic("Sim.build: the function is already the result of `Sim.build`")
    if active_simulation() is not None:
        build_at(path)
    return BuildEntry(path, function)


@mesh("Sim.deploy", "(String, () -> T) -> ()", suspends=True)
def deploy(me: Process, name: str, function: Callable[[], Any]) -> Generator[Any, Any]:
    """Stop a machine gracefully, and start it with `function`, usually a result of `Sim.build`.

    The machine keeps its files and its environment, and every later restart runs the new program.
    A machine that is down only starts. One that has not exited after 60 virtual seconds, for
    example because it is paused, is killed. The call does not wait until the new program is ready.

    Example: Sim.deploy("a", Node.start_from_env)
    """
    machine = _machine("deploy", name)
    yield from deployment.deploy(me, machine, function)


@mesh("Sim.rolling_deploy", "(List<String>, () -> T) -> ()", suspends=True)
def rolling_deploy(me: Process, names: List, function: Callable[[], Any]) -> Generator[Any, Any]:
    """Replace the program of these machines one at a time, and return when all are ready.

    Spawn the test's clients first, so that they run during the deployment. Each step is a
    `Sim.deploy` that waits until the running machines of the list are ready, as `/readyz` reports.
    The seed chooses the order, the instant of each stop and the downtime. A third of the seeds also
    restart a replaced machine once more, which moves its keys back to the old build, unless a
    sharded service has changed its state type.

    The run fails if a machine cannot become ready, or is not ready after 5 virtual minutes. Panics
    if the list is empty or repeats a name.

    Example: Sim.rolling_deploy(["a", "b"], Node.start_from_env)
    """
    _simulation("rolling_deploy")
    targets = [_machine("rolling_deploy", name) for name in names]
    if not targets or len({*targets}) < len(targets):
        raise Panic("Sim.rolling_deploy: the list must name at least one machine, and each once")
    yield from rollout.run(me, targets, function, mesh_position(sys._getframe()))


# ---------------------------------------------------------------- the network


def _endpoint(function: str, name: str) -> Machine:
    """Return a machine like `_machine`, but also accept the test's own, which can send requests."""
    test = next(iter(_simulation(function).machines.values()))
    return test if name == test.name else _machine(function, name)


def _check_link(function: str, one: str, other: str) -> None:
    if _endpoint(function, one) is _endpoint(function, other):
        raise Panic(f'Sim.{function} needs two different machines, but both are "{one}"')


@mesh("Sim.partition", "(List<String>) -> ()", process=True)
def partition(names: List) -> None:
    """Cut the network between these machines and all others, in both directions.

    Data waits until `Sim.heal`, as it does in TCP. Partitions and cuts add up. The HTTP requests of
    the test come from the other side.

    Example: Sim.partition(["a"])
    """
    _simulation("partition")
    side = [_machine("partition", name).name for name in names]
    if not side:
        raise Panic("Sim.partition: the list is empty. Name the machines on one side")
    _inject("partition", side)


@mesh("Sim.cut", "(String, String) -> ()", process=True)
def cut(source: str, target: str) -> None:
    """Cut the network from `source` to `target`, in that direction only.

    Example: Sim.cut("a", "b")
    """
    _check_link("cut", source, target)
    _inject("cut", source, target)


@mesh("Sim.outage", "(List<String>) -> ()", process=True)
def outage(names: List) -> None:
    """Cut these machines off from the store and from the SQLite databases of `Sim.shared`.

    Until `Sim.heal`, their queries and writes fail, and their open transactions roll back. A write
    that is in flight may take effect although it fails. Opening a pool and changing a schema work.
    Panics for an external machine that has not used such a database yet.

    Example: Sim.outage(["a"])
    """
    _simulation("outage")
    machines = [_machine("outage", name).name for name in names]
    if not machines:
        raise Panic("Sim.outage: the list is empty. Name the machines that lose their databases")
    for machine in (_machine("outage", name) for name in machines):
        if machine.is_external and not machine.uses_database:
            raise Panic(
                f'Sim.outage cuts a machine off from its databases, but "{machine.name}" has not '
                "used any, and would keep answering. To make it unavailable, call `Sim.crash`, "
                "`Sim.pause` or `Sim.partition`"
            )
    _inject("outage", machines)


@mesh("Sim.heal", "() -> ()", process=True)
def heal() -> None:
    """Repair all partitions, cuts and outages.

    Example: Sim.heal()
    """
    _inject("heal")


@mesh("Sim.reset/1", "(String) -> ()", process=True)
def reset_all(name: str) -> None:
    """Break the connections between a machine and all others. Data in flight is lost.

    Example: Sim.reset("a")
    """
    _endpoint("reset", name)
    _inject("reset", name)


@mesh("Sim.reset", "(String, String) -> ()", process=True)
def reset(one: str, other: str) -> None:
    """Break the connections between two machines. Data in flight is lost.

    Example: Sim.reset("a", "b")
    """
    _check_link("reset", one, other)
    _inject("reset", one, other)


@mesh("Sim.drop", "(String, Int) -> ()", process=True)
def drop(name: str, ms: int) -> None:
    """Lose the next HTTP request or response that a machine sends. `name` may be `"test"`.

    The connection is silent for `ms` virtual milliseconds, and is then reset. The client therefore
    gets a timeout or a reset, whichever comes first. Each call loses one more message.

    Example: Sim.drop("a", 100)
    """
    _endpoint("drop", name)
    _check_duration("drop", ms)
    _inject("drop", name, ms)


@mesh("Sim.delay", "(String, Int) -> ()", process=True)
def delay(name: str, ms: int) -> None:
    """Delay a machine's next SQL statement, entity reply, step or HTTP message.

    It takes `ms` virtual milliseconds longer, while the rest of the machine keeps running. In the
    action of `Sim.at`, this delays the operation of that event. Each call delays one operation.

    Example: Sim.delay("a", 100)
    """
    _machine("delay", name)
    _check_duration("delay", ms)
    _inject("delay", name, ms)


@mesh("Sim.stall", "(String, Int) -> ()", process=True)
def stall(name: str, ms: int) -> None:
    """Keep the next process that has work on a machine from running for `ms` virtual milliseconds.

    The rest of the machine keeps running, so messages and timers collect in the mailbox of that
    process. In the action of `Sim.at("before process …")`, this stalls the process of that event.
    Each call stalls one process of the program. An exit signal finishes the stall.

    Example: Sim.stall("a", 100)
    """
    _machine("stall", name)
    _check_duration("stall", ms)
    _inject("stall", name, ms)


@mesh("Sim.repeat", "(String) -> ()", process=True)
def repeat(name: str) -> None:
    """Lose the result of the next step that a workflow run finishes on a machine.

    The step runs again with the same idempotency key, as it would after a crash, but the machine
    keeps running. This uses none of the step's retries. Each call repeats one step. In the action
    of `Sim.at`, this repeats the step of that event, or the step that has called it. A step that is
    called outside of a run is never repeated, and neither is clustered work.

    Example: Sim.repeat("a")
    """
    _machine("repeat", name)
    _inject("repeat", name)


@mesh("Sim.at/2", "(String, (String) -> T) -> ()", process=True)
def at(event: str, action: Callable[[str], Any]) -> None:
    """Call `action` with the name of the next machine that reaches `event`. Return at once.

    An event is a boundary such as `"before commit Order.pay"`. The action runs in a new process.
    The machine waits at the event for the action's first millisecond, so a fault strikes exactly
    there. A name may omit its module. The test fails if no seed reaches the event, or if the action
    finishes in no seed. A run waits for it at most 30 virtual seconds after the test has returned.

    Example: Sim.at("after note saved", Sim.crash)
    """
    _at(event, 1, float("inf"), action)


@mesh("Sim.at", "(String, Int, Int, (String) -> T) -> ()", process=True)
def at_within(event: str, count: int, ms: int, action: Callable[[str], Any]) -> None:
    """Call `action` when `event` occurs for the `count`-th time from now on, on any machine.

    Nothing happens if that takes more than `ms` virtual milliseconds.

    Example: Sim.at("after note saved", 1, 1000, Sim.crash)
    """
    _check_duration("at", ms)
    if count < 1:
        raise Panic(f"Sim.at: the count must be at least 1, but is {count}")
    _at(event, count, ms / 1000, action)


def _at(event: str, count: int, seconds: float, action: Callable[[str], Any]) -> None:
    _simulation("at")
    scripted_faults.at(event, count, seconds, action)


@mesh("Sim.chaos/1", "(Int) -> ()", suspends=True)
def chaos(me: Process, ms: int) -> Generator[Any, Any]:
    """Inject random faults for `ms` virtual milliseconds, and return when all are repaired.

    Each seed selects some kinds of faults, and up to 10 faults on the machines that are running.
    Five delays, stalls or repeats count as one. Most strike at an event of `Sim.at`. Half of the
    seeds shorten the heartbeat timeout and the lease time to fit `ms`, unless the test sets them.
    It never takes down all of several machines at once. Panics if no machine is running.

    Example: Sim.chaos(1000)
    """
    yield from _chaos(me, ms, None)


@mesh("Sim.chaos", "(Int, List<Atom>) -> ()", suspends=True)
def chaos_of(me: Process, ms: int, kinds: List) -> Generator[Any, Any]:
    """Inject random faults of the given kinds only.

    The kinds are `:crash`, `:stop`, `:pause`, `:partition`, `:cut`, `:reset`, `:skew`, `:outage`,
    `:drop`, `:delay`, `:stall` and `:repeat`.

    Example: Sim.chaos(1000, [:crash, :partition])
    """
    yield from _chaos(me, ms, [kind.name for kind in kinds])


def _chaos(me: Process, ms: int, kinds: list[str] | None) -> Generator[Any, Any]:
    coverage = _simulation("chaos").coverage
    _check_duration("chaos", ms)
    position = mesh_position(sys._getframe())
    yield from run(me, ms, KINDS if kinds is None else kinds)
    coverage.finished_chaos_calls[position] = None


# ---------------------------------------------------------------- files


@mesh("Sim.shared", "(String) -> String", process=True)
def shared(file: str) -> str:
    """Return the path of a file that all machines can read and write, such as an SQLite database.

    Example: File.write(Sim.shared("menu.txt"), "tea")?
    """
    _simulation("shared")
    if file in ("", ".", "..") or "/" in file:
        raise Panic(f'Sim.shared: "{file}" is not a file name. Use `Path.join` for a longer path')
    return shared_path(file)


# ---------------------------------------------------------------- notes and invariants


@mesh("Sim.note", "(String, String) -> ()")
def note(key: str, text: str) -> None:
    """Record a fact about this machine, for `Sim.notes` and `Sim.history`.

    Outside a simulation it does nothing, so it can stay in production code.

    Example: Sim.note("role", "leader")
    """
    if active_simulation() is not None and not (MUTED and MUTED[0]()):
        invariants.note(key, text)


@mesh("Sim.notes", "(String) -> Map<String, String>", process=True, reads=True)
def notes(key: str) -> Map:
    """Return the last note with this key of each live machine, by machine name.

    Example: Sim.notes("role")  # => %{"a" => "leader"}
    """
    sim = _simulation("notes")
    sim.reads[key] = sim.now
    last = sim.notes.get(key, {})
    return Map.from_pairs((name, last[name]) for name in sim.machines if name in last)


@mesh("Sim.history", "(String) -> List<(String, String)>", process=True, reads=True)
def history(key: str) -> List:
    """Return all notes with this key as `(machine, text)`, oldest first.

    It includes the notes of machines that have crashed since.

    Example: Sim.history("role")  # => [("a", "leader")]
    """
    sim = _simulation("history")
    sim.reads[key] = sim.now
    return List.adopt([*invariants.HISTORY.get(key, ())])


@mesh("Sim.always", "(String, () -> Bool) -> ()", process=True)
def always(name: str, condition: Callable[[], bool]) -> None:
    """Fail the run if `condition` is false now, after any later note or fault, or at the end.

    Only the function of `Sim.run` and its processes may call this. The condition must not wait.

    Example: Sim.always("at most one leader", fn -> Sim.notes("role").size() <= 1 end)
    """
    _simulation("always")
    invariants.always(name, condition)


@mesh("Sim.eventually", "(String, Int, () -> Bool) -> ()", suspends=True)
def eventually(
    me: Process, name: str, ms: int, condition: Callable[[], bool]
) -> Generator[Any, Any]:
    """Wait until `condition` is true, and fail the run after `ms` virtual milliseconds.

    The condition is checked after each note, after each fault and once per virtual second. It may
    wait, for example in `Sim.on`, but an answer that is more than a second late counts as false.

    Example: Sim.eventually("a leader exists", 9000, fn -> Sim.notes("role").size() > 0 end)
    """
    _simulation("eventually")
    _check_duration("eventually", ms)
    yield from invariants.eventually(me, name, ms, condition)


@mesh("Sim.sometimes", "(String, Bool) -> ()")
def sometimes(name: str, condition: bool) -> None:
    """Fail the test unless `condition` is true at least once in at least one seed.

    Use it to check that the seeds reach the situation under test. A call that no seed reaches is a
    failure too. Outside a simulation it does nothing.

    Example: Sim.sometimes("a is the leader", Sim.notes("role").has_key("a"))
    """
    if active_simulation() is not None:
        invariants.sometimes(name, condition)


@mesh("Sim.allow_panic", "(String) -> ()", process=True)
def allow_panic(text: str) -> None:
    """Let the run continue after later panics whose message contains `text`, on any machine.

    The text `exited with status 3` lets a machine exit with that status. A failed assertion, or a
    panic of the function of `Sim.run` itself, still fails the run.

    Example: Sim.allow_panic("database is locked")
    """
    _simulation("allow_panic")
    failures.ALLOWED.append(text)
