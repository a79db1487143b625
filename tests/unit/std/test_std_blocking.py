"""Blocking I/O calls block only the calling process."""

import os
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

# Seconds after which the program is considered hung and is killed.
HANG_TIMEOUT = 60

# The waiter announces itself, executes the blocking call and prints the result. While it is
# blocked, main performs 1,000 message round trips.
PROGRAM = """
actor echo(boss :: Pid) do
  receive do
    n -> send(boss, n)
  end
  echo(boss)
end

actor waiter(boss :: Pid, path :: String) do
  println("waiting")
  send(boss, -1)
  println("${CALL}")
  send(boss, -2)
end

fn main() do
  let other = spawn(echo, self())
  let pid = spawn(waiter, self(), "FIFO")
  receive do
    -1 -> ()
  end
  for n in 0..1000 do
    send(other, n)
    receive do
      got when got >= 0 -> got
    end
  end
  println("went on")
  END
  Process.exit(other, "kill")
end
"""

WAIT_FOR_IT = """receive do
    -2 -> println("done")
  end"""

KILL_IT = """Process.monitor(pid)
  Process.exit(pid, "kill")
  receive do
    (:down, _, _, reason) -> println("down: ${reason}")
  end"""


# Block more processes than Trio's default thread limit.
MANY_BLOCKED = """
actor stuck(boss :: Pid) do
  send(boss, :waiting)
  File.read("FIFO")
end

fn main() do
  let crowd = for _ in 0..60 do
    spawn(stuck, self())
  end
  for _ in crowd do
    receive do
      :waiting -> ()
    end
  end
  println("${[1, 2, 3].map(fn _ -> File.exists("FIFO") end)}")
  for pid in crowd do
    Process.exit(pid, "kill")
  end
end
"""


@contextmanager
def running(
    directory: Path, call: str, end: str, program: str = PROGRAM
) -> Iterator[tuple[subprocess.Popen[str], Path]]:
    """Start the program and yield it with the path of its named pipe. Kill it if it hangs."""
    fifo = directory / "fifo"
    os.mkfifo(fifo)
    path = directory / "waiting.mpl"
    text = program.replace("CALL", call).replace("FIFO", str(fifo)).replace("END", end)
    path.write_text(text)
    with forking.Popen(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        env={**os.environ, "XDG_CACHE_HOME": str(directory / "cache")},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        watchdog = threading.Timer(HANG_TIMEOUT, process.kill)
        watchdog.start()
        try:
            yield process, fifo
        finally:
            watchdog.cancel()
            process.kill()


def type_a_line(process: subprocess.Popen[str], fifo: Path) -> None:
    assert process.stdin is not None
    process.stdin.write("typed\n")
    process.stdin.flush()


def type_a_line_and_eof(process: subprocess.Popen[str], fifo: Path) -> None:
    assert process.stdin is not None
    process.stdin.write("typed\n")
    process.stdin.close()


def write_the_pipe(process: subprocess.Popen[str], fifo: Path) -> None:
    fifo.write_text("written")


def read_the_pipe(process: subprocess.Popen[str], fifo: Path) -> None:
    assert fifo.read_text() == "sent"


CALLS: list[tuple[str, Callable[[subprocess.Popen[str], Path], None], str]] = [
    ("IO.read_line()", type_a_line, "Ok(typed)"),
    ("IO.next_line()", type_a_line, "Some(typed)"),
    ("IO.lines().take(1).collect()", type_a_line, "[typed]"),
    ("IO.read_all()", type_a_line_and_eof, "Ok(typed\n)"),
    ("File.read(path)", write_the_pipe, "Ok(written)"),
    ("File.lines(path)?.collect()", write_the_pipe, "[written]"),
    ('File.write(path, "sent")', read_the_pipe, "Ok(())"),
    ('File.append(path, "sent")', read_the_pipe, "Ok(())"),
]


@pytest.mark.parametrize(("call", "unblock", "result"), CALLS, ids=lambda value: str(value)[:12])
def test_other_processes_run_during_a_blocking_call(
    call: str,
    unblock: Callable[[subprocess.Popen[str], Path], None],
    result: str,
    tmp_path: Path,
) -> None:
    with running(tmp_path, call, WAIT_FOR_IT) as (process, fifo):
        assert process.stdout is not None and process.stderr is not None
        assert process.stdout.readline() == "waiting\n"
        assert process.stdout.readline() == "went on\n"
        unblock(process, fifo)
        assert process.stdout.read() == f"{result}\ndone\n"
        assert process.wait() == 0
        assert process.stderr.read() == ""


@pytest.mark.parametrize("call", [call for call, _, _ in CALLS])
def test_blocked_process_can_be_killed(call: str, tmp_path: Path) -> None:
    """The call never completes, but the program still exits."""
    with running(tmp_path, call, KILL_IT) as (process, _):
        assert process.stdout is not None and process.stderr is not None
        assert process.stdout.read() == "waiting\nwent on\ndown: killed\n"
        assert process.wait() == 0
        assert process.stderr.read() == ""


def test_many_blocked_calls_do_not_exhaust_the_thread_pool(tmp_path: Path) -> None:
    with running(tmp_path, "", "", MANY_BLOCKED) as (process, _):
        assert process.stdout is not None and process.stderr is not None
        assert process.stdout.read() == "[true, true, true]\n"
        assert process.wait() == 0
        assert process.stderr.read() == ""
