"""Program lifetime: exit conditions, exit status and the shutdown sequence."""

import os
import signal
import subprocess
from collections.abc import Callable
from typing import Any

import pytest

from meshrt.values import Ok
from tests.unit.process.process_states import STATES

Program = Callable[..., Any]
Start = Callable[..., "subprocess.Popen[str]"]


class TestExitConditions:
    def test_waits_for_running_actors(self, program: Program) -> None:
        ran = program("""
def work(me):
    log.append(burn(20))

def main(me):
    spawn(work)
""")
        assert (ran.status, ran.log) == (0, [6765])

    def test_waits_for_messages_in_flight(self, program: Program) -> None:
        ran = program("""
def relay(me, following):
    n = yield from receive(me)
    if following is not None:
        following.send(n + 1)
    else:
        log.append(n)

def main(me):
    following = None
    for _ in range(50):
        following = spawn(relay, following)
    following.send(0)
""")
        assert ran.log == [49]

    def test_waits_for_sleeping_processes(self, program: Program) -> None:
        ran = program("""
def ticker(me, left):
    while left:
        yield from Timer_.sleep(me, 2)
        left -= 1
    log.append("ticked")

def main(me):
    spawn(ticker, 5)
""")
        assert ran.log == ["ticked"]

    def test_waits_for_a_receive_timeout(self, program: Program) -> None:
        ran = program("""
def patient(me):
    log.append((yield from select(me, lambda m: True, 5)) is TIMEOUT)

def main(me):
    spawn(patient)
""")
        assert ran.log == [True]

    def test_does_not_wait_for_the_timeout_of_a_completed_receive(self, program: Program) -> None:
        ran = program("""
def patient(me):
    log.append((yield from select(me, lambda m: True, 600_000)))
    yield from receive(me)

def main(me):
    spawn(patient).send("at once")
""")
        assert (ran.status, ran.log) == (0, ["at once"])

    def test_waits_for_a_delayed_message(self, program: Program) -> None:
        ran = program("""
def waiting(me):
    log.append((yield from receive(me)))

def main(me):
    Timer_.send_after(spawn(waiting), 5, "later")
""")
        assert ran.log == ["later"]

    def test_does_not_wait_for_a_delayed_message_to_a_dead_process(self, program: Program) -> None:
        ran = program("""
def main(me):
    pid = spawn(idle)
    Timer_.send_after(pid, 600_000, "never")
    Timer_.send_after(me, 600_000, "never")
    Timer_.send_after(NULL_PID, 600_000, "never")
    pid.send("end")
""")
        assert (ran.status, ran.log) == (0, [])

    def test_waits_for_a_trio_operation(self, program: Program) -> None:
        ran = program("""
def operates(me):
    yield from me.trio(trio.sleep, 0.005)
    log.append("done")

def main(me):
    spawn(operates)
    spawn_value(Suspending(operates))
""")
        assert ran.log == ["done", "done"]

    def test_waits_until_all_holds_are_released(self, program: Program) -> None:
        ran = program("""
def later(_timer):
    log.append("released")
    scheduler.release("test")
    scheduler.release("never held")

def main(me):
    scheduler.hold("test")
    scheduler.hold("test")
    scheduler.release("test")
    scheduler.timers.start(monotonic() + 0.005, later)
""")
        assert (ran.status, ran.log) == (0, ["released"])

    def test_halt_ignores_holds(self, program: Program) -> None:
        ran = program(
            """
def sleeper(me):
    yield from me.sleep(2)
    log.append("slept")

def main(me):
    scheduler.hold("node")
    spawn(sleeper)
""",
            halt=True,
        )
        assert (ran.status, ran.log) == (0, ["slept"])

    def test_waits_while_main_is_blocked_in_receive(self, program: Program) -> None:
        ran = program("""
async def outside(to):
    await trio.sleep(0.005)
    scheduler.hooks.in_turn(to.send, "outside")

def main(me):
    scheduler.nursery.start_soon(outside, me)
    log.append((yield from receive(me)))
""")
        assert ran.log == ["outside"]


class TestShutdown:
    def test_idle_processes_are_shut_down(self, program: Program) -> None:
        ran = program("""
def waiting(me, number):
    me.on_terminate = lambda: log.append(number)
    try:
        yield from receive(me)
    except ExitSignal as signal:
        log.append(signal.reason == SHUTDOWN)
        raise

def main(me):
    for number in range(3):
        spawn(waiting, number)
""")
        assert (ran.status, ran.error) == (0, "")
        assert sorted(ran.log, key=str) == [0, 1, 2, True, True, True]

    def test_main_exits_like_any_other_process(self, program: Program) -> None:
        ran = program("""
def watches(me, main):
    Process_.monitor(main)
    me.link(main)
    main.send("watched")
    tag, ref, pid, reason = yield from receive(me)
    log.append((pid == main, reason, Process_.whereis("main") is NULL_PID))

def main(me):
    Process_.register("main", me)
    me.on_terminate = lambda: log.append("terminate")
    spawn(watches, me)
    yield from receive(me)
""")
        assert (ran.status, ran.log) == (0, ["terminate", (True, "normal", True)])

    def test_crash_in_main_stops_all_processes(self, program: Program) -> None:
        ran = program("""
def busy(me):
    try:
        scheduler.main.send("started")
        forever(me)
    finally:
        log.append("stopped")

def main(me):
    spawn(busy)
    spawn(idle)
    yield from receive(me)
    raise Panic("boom")
""")
        assert (ran.status, ran.log) == (101, ["stopped"])
        assert ran.error == "Mesh panic at program.mpl:13: boom\n"

    @pytest.mark.parametrize(
        ("reason", "status", "text"),
        [("tired", 101, "tired"), ("kill", 101, "killed"), ("shutdown", 0, "")],
    )
    def test_exit_signal_to_main_sets_the_exit_status(
        self, program: Program, reason: str, status: int, text: str
    ) -> None:
        ran = program(
            """
def ends_it(me, main):
    Process_.exit_process(main, REASON)

def main(me):
    spawn(ends_it, me)
    yield from receive(me)
""",
            REASON=reason,
        )
        error = f"Mesh program ended: main received the exit signal {text}\n" if text else ""
        assert (ran.status, ran.error) == (status, error)

    def test_crash_of_a_linked_process_terminates_main(self, program: Program) -> None:
        ran = program("""
def crash(me):
    raise Panic("boom")

def main(me):
    me.link(spawn(crash))
    yield from receive(me)
""")
        assert ran.status == 101
        assert ran.error == (
            "Mesh panic at program.mpl:3: boom\n"
            "Mesh program ended: main received the exit signal boom from the linked process <0.2>\n"
        )

    def test_crash_of_an_unlinked_process_does_not_affect_the_exit_status(
        self, program: Program
    ) -> None:
        ran = program("""
def crash(me):
    raise Panic("boom")

def main(me):
    spawn(crash)
""")
        assert (ran.status, ran.error) == (0, "Mesh panic at program.mpl:3: boom\n")

    def test_processes_spawned_by_terminate_clauses_are_stopped(self, program: Program) -> None:
        ran = program("""
def started(me):
    log.append("not reached")
    yield from receive(me)

def actor(me):
    me.on_terminate = lambda: log.append(spawn(started).alive)
    yield from receive(me)

def main(me):
    spawn(actor)
""")
        assert (ran.status, ran.log) == (0, [True])

    def test_processes_that_trap_exits_are_stopped(self, program: Program) -> None:
        ran = program("""
def traps(me):
    me.trap_exit = True
    me.on_terminate = lambda: log.append("terminate")
    while True:
        yield from receive(me)

def main(me):
    spawn(traps)
""")
        assert (ran.status, ran.log) == (0, ["terminate"])

    def test_process_that_ignores_shutdown_is_killed(
        self, program: Program, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        monkeypatch.setattr("meshrt.process.lifecycle.TERMINATE_SECONDS", -0.99)
        ran = program("""
def stubborn(me):
    while True:
        try:
            yield from receive(me)
        except ExitSignal as signal:
            log.append(signal.reason.text)
            if signal.reason is KILLED:
                raise

def main(me):
    spawn(stubborn)
""")
        assert (ran.status, ran.log) == (0, ["shutdown", "killed"])

    def test_process_that_starts_after_the_last_exit_is_not_killed(self, program: Program) -> None:
        ran = program("""
def late(me):
    yield from receive(me)

def start_late():
    # The runtime does this for a request of another node.
    process = spawn(late)
    process.pending_exit = None
    process.at_exit(lambda process: log.append(process.exit_reason.text))

def last(me):
    me.at_exit(lambda _: scheduler.post(start_late))
    yield from receive(me)

def main(me):
    spawn(last)
""")
        assert (ran.status, ran.log) == (0, ["shutdown"])

    def test_terminate_clause_can_await_a_job(self, program: Program) -> None:
        ran = program("""
from meshrt.process.behaviours import job

def saves(me):
    def save():
        log.append((yield from job.wait(me, job.start(me, lambda: "saved"))))
    me.on_terminate = save
    yield from receive(me)

def main(me):
    spawn(saves)
""")
        assert (ran.status, ran.log) == (0, [Ok("saved")])

    def test_shutdown_hooks_run_after_all_processes_exit(self, program: Program) -> None:
        ran = program("""
async def flush():
    await trio.sleep(0.001)
    log.append(len(PROCESSES))

async def fails():
    raise RuntimeError("broken hook")

def main(me):
    spawn(idle)
    scheduler.at_shutdown(fails)
    scheduler.at_shutdown(flush)
""")
        assert (ran.status, ran.log) == (0, [0])
        assert "broken hook" in ran.error

    def test_shutdown_hooks_time_out(
        self, program: Program, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        monkeypatch.setattr("meshrt.process.lifecycle._FLUSH_SECONDS", 0.01)
        ran = program("""
async def flush():
    try:
        await trio.sleep_forever()
    finally:
        log.append("given up")

def main(me):
    scheduler.at_shutdown(flush)
""")
        assert (ran.status, ran.log) == (0, ["given up"])

    def test_consecutive_runs_share_no_state(self, program: Program) -> None:
        for _ in range(3):
            ran = program("""
def main(me):
    log.append((me.number, spawn(idle).number, Process_.register("name", me)))
    scheduler.hold("node")
    Timer_.send_after(me, 600_000, "never")
    raise Panic("boom")
""")
            assert (ran.status, ran.log) == (101, [(1, 2, 0)])

    def test_system_exit_sets_the_exit_status(self, program: Program) -> None:
        ran = program("def main(me):\n    raise SystemExit(7)")
        assert (ran.status, ran.error) == (7, "")

    def test_only_terminate_clauses_run_after_system_exit(self, program: Program) -> None:
        ran = program("""
def other(me, number):
    me.on_terminate = lambda: log.append(number)
    main.send("ready")
    yield from receive(me)
    log.append("not reached")

def main(me):
    globals()["main"] = me
    others = [spawn(other, number) for number in range(3)]
    for _ in others:
        yield from receive(me)
    for pid in others:
        pid.send("go on")
    raise SystemExit(7)
""")
        assert (ran.status, sorted(ran.log), ran.error) == (7, [0, 1, 2], "")

    def test_system_exit_in_a_terminate_clause_sets_the_exit_status(self, program: Program) -> None:
        ran = program("""
def clean():
    log.append("clean")
    raise SystemExit(7)

def actor(me):
    me.on_terminate = clean

def main(me):
    spawn(actor)
    yield from receive(me)
""")
        assert (ran.status, ran.log, ran.error) == (7, ["clean"], "")

    def test_pending_output_is_flushed_before_exit(self, in_own_process: Start) -> None:
        # The output exceeds the pipe buffer, so main is still blocked when the other process exits
        # the program.
        with in_own_process("""
from meshrt.std.prelude import exit_program, println

def leaves(me):
    yield from receive(me)
    exit_program(7)

def main(me):
    spawn(leaves).send("now")
    println("x" * 1_000_000)
    println("not reached")
""") as ran:
            assert ran.stdout is not None and ran.stderr is not None
            assert ran.stdout.read() == "x" * 1_000_000 + "\n"
            assert (ran.stderr.read(), ran.wait(30)) == ("", 7)


@pytest.mark.parametrize("state", STATES)
def test_trio_cancellation_stops_a_process_in_any_state(program: Program, state: str) -> None:
    # Simulate the failure of a runtime background task, which cancels the nursery.
    ran = program(
        f"""
def victim(me, parent):
    me.on_terminate = lambda: log.append("terminate")
    parent.send("begun")
    {STATES[state]}

def main(me):
    spawn(lambda other: None)           # leaves a task without a process
    spawn(victim, me)
    yield from receive(me)
    yield from me.sleep(12)
    scheduler.nursery.cancel_scope.cancel()
    yield from receive(me)
"""
    )
    assert ran.log == ["terminate"]
    assert ran.error == ""


class TestSignals:
    @pytest.mark.parametrize(("number", "status"), [(signal.SIGINT, 130), (signal.SIGTERM, 143)])
    @pytest.mark.parametrize("doing", ["yield from select(me, bool, 600_000)", "forever(me)"])
    def test_signal_triggers_graceful_shutdown(
        self, in_own_process: Start, number: int, status: int, doing: str
    ) -> None:
        with in_own_process(
            f"""
def actor(me):
    me.on_terminate = lambda: print("terminate", flush=True)
    yield from receive(me)

def main(me):
    spawn(actor)
    yield from settle(me)
    print("ready", flush=True)
    {doing}
"""
        ) as ran:
            assert ran.stdout is not None and ran.stderr is not None
            assert ran.stdout.readline() == "ready\n"
            ran.send_signal(number)
            assert ran.stdout.read() == "terminate\n"
            assert ran.stderr.read() == ""
            assert ran.wait(30) == status

    @pytest.mark.parametrize("is_early", [False, True])
    def test_forked_child_can_be_terminated(self, in_own_process: Start, is_early: bool) -> None:
        # The hook delivers the signal before the runtime's own hook has run.
        with in_own_process(
            f"""
import os, signal, warnings
from meshrt.python.calls.thread import CallSite, in_thread
from meshrt.system.forking import after_fork

def terminate():
    os.kill(os.getpid(), signal.SIGTERM)

def fork():
    if not (child := os.fork()):
        if not {is_early}:
            terminate()
        os._exit(0)
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, [])
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), signal.SIGTERM in mask

def main(me):
    warnings.simplefilter("ignore")
    if {is_early}:
        after_fork(terminate)
    print((yield from in_thread(me, CallSite(False), fork)), flush=True)
"""
        ) as ran:
            assert ran.communicate(timeout=30) == (f"({-signal.SIGTERM}, False)\n", "")

    def test_second_signal_exits_immediately(self, in_own_process: Start) -> None:
        with in_own_process(
            """
def slow(me):
    me.on_terminate = lambda: clean(me)
    yield from receive(me)

def clean(me):
    print("cleaning", flush=True)
    yield from me.sleep(4000)
    print("not reached", flush=True)

def main(me):
    spawn(slow)
    yield from settle(me)
    print("ready", flush=True)
    yield from receive(me)
"""
        ) as ran:
            assert ran.stdout is not None
            assert ran.stdout.readline() == "ready\n"
            ran.send_signal(signal.SIGTERM)
            assert ran.stdout.readline() == "cleaning\n"
            ran.send_signal(signal.SIGINT)
            assert ran.stdout.read() == ""
            assert ran.wait(30) == 130

    def test_periodic_process_runs_until_sigterm(self, in_own_process: Start) -> None:
        with in_own_process(
            """
def ticker(me):
    while True:
        yield from Timer_.sleep(me, 1)
        print("tick", flush=True)

def main(me):
    spawn(ticker)
"""
        ) as ran:
            assert ran.stdout is not None
            for _ in range(5):
                assert ran.stdout.readline() == "tick\n"
            ran.terminate()
            assert ran.wait(30) == 143


class TestClosedOutput:
    PROGRAM = """
from meshrt.std.prelude import println

def actor(me):
    while True:
        println("text")
        yield from me.sleep(1)

def main(me):
    spawn(actor)
    yield from receive(me)
"""

    def test_printing_to_closed_stdout_exits_with_status_1(self, in_own_process: Start) -> None:
        with in_own_process(self.PROGRAM) as ran:
            assert ran.stdout is not None and ran.stderr is not None
            assert ran.stdout.readline() == "text\n"
            ran.stdout.close()
            assert ran.wait(30) == 1
            assert ran.stderr.read() == ""

    def test_closed_stdout_is_detected_by_the_final_flush(self, in_own_process: Start) -> None:
        read, write = os.pipe()
        os.close(read)
        buffered = {**os.environ, "PYTHONUNBUFFERED": ""}
        with in_own_process("def main(me):\n    print('text')", stdout=write, env=buffered) as ran:
            os.close(write)
            assert ran.stderr is not None
            assert ran.stderr.read() == ""
            assert ran.wait(30) == 1


@pytest.mark.slow
def test_internal_scheduler_error_terminates_the_program(in_own_process: Start) -> None:
    with in_own_process(
        """
class Broken:
    def step(self, out):
        raise RuntimeError("broken step")
    resume_value = None

def main(me):
    scheduler.hold("node")
    from meshrt.process.core.scheduler import ready
    ready(Broken())
    yield from receive(me)
"""
    ) as ran:
        assert ran.stderr is not None
        assert "internal error: RuntimeError: broken step (this is a bug" in ran.stderr.read()
        assert ran.wait(30) == 1
