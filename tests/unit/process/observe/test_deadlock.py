"""The warning that `main` waits forever."""

import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.support import forking

Start = Callable[..., subprocess.Popen[str]]

WARNING = "`main` waits forever"

DEADLOCKS = {
    "crashed worker": """\
fn main() do
  spawn(fn -> panic("no reply") end)
  receive do 1 -> () end # waits
end
""",
    "unmatched message in a helper": """\
fn reply() -> Int do
  receive do 1 -> 2 end # waits
end

fn main() do
  send(self(), 2)
  println("${reply()}")
end
""",
    "blocked job": """\
fn main() do
  let job = Job.async(fn -> receive do 1 -> 2 end end)
  let _ = Job.await(job) # waits
end
""",
    "idle service": """\
service Counter do
  fn init() = 0
  call Get() :: Int do |n| (n, n) end
end

fn main() do
  println("${Counter.get(Counter.start())}")
  receive do 1 -> () end # waits
end
""",
}


@pytest.mark.slow
@pytest.mark.parametrize("source", DEADLOCKS.values(), ids=DEADLOCKS)
def test_warning_names_the_line_once(tmp_path: Path, source: str) -> None:
    (tmp_path / "main.mpl").write_text(source)
    line = source[: source.index("# waits")].count("\n") + 1
    command = [*forking.MESHC, "run", "main.mpl"]
    with forking.Popen(command, cwd=tmp_path, stderr=subprocess.PIPE, text=True) as ran:
        assert ran.stderr is not None
        warning = next(text for text in ran.stderr if WARNING in text)
        ran.terminate()
        assert WARNING not in ran.stderr.read()
    assert f"main.mpl:{line}: " in warning
    assert ("match no arm: 1" in warning) == ("send(self(), 2)" in source)


def errors_of(in_own_process: Start, setup: str) -> str:
    """Return the log of a `main` that runs `setup`, and is then woken twice while it waits.

    A system task of Trio represents any sender that the scheduler does not know of.
    """
    with in_own_process(f"""
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system.run_mode import RUN_MODE
from meshrt.values.preemption_marks import foreign

async def send_when_idle(pid):
    while scheduler.parked is None or scheduler.starting or not pid.waiting:
        await trio.lowlevel.checkpoint()
    scheduler.hooks.in_turn(pid.send, 1)

def crash(me):
    raise Panic("crash")

def main(me):
    {setup}
    for _ in range(2):
        trio.lowlevel.spawn_system_task(send_when_idle, me)
        yield from receive(me)
    sys.exit(0)
""") as ran:
        errors = ran.communicate()[1]
    assert ran.returncode == 0, errors
    return errors


@pytest.mark.parametrize("setup", ["pass", "spawn(crash)", "spawn(receive)"])
def test_main_without_a_known_sender_gets_one_warning(in_own_process: Start, setup: str) -> None:
    assert errors_of(in_own_process, setup).count(WARNING) == 1


SENDERS = {
    "hold": "scheduler.hold('server')",
    "timer": "scheduler.timers.start(monotonic() + 600, print)",
    "timed_call": "scheduler.add_wait_check(lambda: True)",
    "operation": "spawn(lambda me: me.trio(trio.sleep_forever))",
    "task": "scheduler.nursery.start_soon(trio.sleep_forever)",
    "python": "foreign(crash)",
    "host": "RUN_MODE.is_hosted = True",
    "debugger": "RUN_MODE.is_debugged = True",
    "test": "TEST_MODE.is_active = True",
}


@pytest.mark.parametrize("setup", SENDERS.values(), ids=SENDERS)
def test_possible_sender_prevents_the_warning(in_own_process: Start, setup: str) -> None:
    assert errors_of(in_own_process, setup) == ""
