"""Backpressure on standard output: a stalled reader blocks only the processes that print."""

import os
import pty
import re
import signal
import socket
import subprocess
import sys
import threading
import tty
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from tests.support import forking

# 2 MiB exceeds the buffer of a pipe, socket or terminal.
DOUBLINGS = 21
LARGE_SIZE = 1 << DOUBLINGS

# Seconds after which the program is considered hung and is killed.
HANG_TIMEOUT = 40

# The main process reads commands from stdin and replies on stderr, so the test can control it while
# stdout is full.
PROGRAM = """
fn much(text :: String, doublings :: Int) -> String do
  if doublings == 0 do text else much(text <> text, doublings - 1) end
end

actor printer(text :: String) do
  println(text)
  IO.eprintln("printed")
end

actor counter(n :: Int, to :: Int) do
  println("line ${n}")
  if n < to do counter(n + 1, to) else IO.eprintln("counted") end
end

# The class of a value is printed where the map that it goes into is being changed.
struct Loud do
  n :: Int
end deriving(Eq)

impl Hash for Loud do
  fn hash(self) -> Int do
    println("hash ${self.n}")
    self.n
  end
end

service Desk do
  fn init() -> Int do
    0
  end
  call Note(text :: String) :: Int do |n|
    println(text)
    (n + 1, n)
  end
  call Count() :: Int do |n|
    (n, n)
  end
end

actor clerk(desk :: Pid<()>, text :: String) do
  Desk.note(desk, text)
  IO.eprintln("noted")
end

actor tidy(text :: String) do
  receive do
    :stop -> ()
  end
  terminate do
    println(text)
    IO.eprintln("tidied")
  end
end

fn obey(desk :: Pid<()>, last :: Pid) do
  let line = case IO.read_line() do
    Ok(text) -> text
    Err(_) -> ""
  end
  if line == "" do
    ()
  else
    obey(desk, did(line, desk, last))
  end
end

fn did(line :: String, desk :: Pid<()>, last :: Pid) -> Pid do
  case line do
    "much" -> spawn(printer, much("a", DOUBLINGS))
    "little" -> spawn(printer, "b")
    "count" -> counting(spawn(counter, 1, 100), last)
    "tidy" -> spawn(tidy, "tidy")
    "clerk" -> spawn(clerk, desk, "from a handler")
    "desk" -> answered("desk ${Desk.count(desk)}", last)
    "loud" -> answered("loud ${Map.size(Map.put(%{}, Loud { n: 7 }, 1))}", last)
    "kill" -> killed(spawn(killer, last), last)
    "print" -> printed(last)
    "sleep" -> slept(last)
    _ -> answered(line, last)
  end
end

fn answered(text :: String, last :: Pid) -> Pid do
  IO.eprintln(text)
  last
end

fn printed(last :: Pid) -> Pid do
  println("main")
  answered("printed", last)
end

fn slept(last :: Pid) -> Pid do
  Timer.sleep(1)
  answered("slept", last)
end

actor killer(pid :: Pid) do
  Process.monitor(pid)
  Process.exit(pid, "kill")
  receive do
    (:down, _, _, reason) -> IO.eprintln("down: ${reason}")
  end
end

fn counting(_counter :: Pid, last :: Pid) -> Pid do
  last
end

fn killed(_killer :: Pid, last :: Pid) -> Pid do
  last
end

fn main() do
  obey(Desk.start(), self())
  println("end")
end
"""


class Child:
    """The running program. `reading` is the file descriptor of the read end of its stdout."""

    def __init__(self, process: subprocess.Popen[bytes], reading: int) -> None:
        self.process = process
        self.reading = reading

    def send(self, *commands: str) -> None:
        assert self.process.stdin is not None
        self.process.stdin.write("".join(f"{c}\n" for c in commands).encode())
        self.process.stdin.flush()

    def read_stderr_line(self) -> str:
        """Read the next line from stderr."""
        assert self.process.stderr is not None
        return self.process.stderr.readline().decode().rstrip("\n")

    def first(self) -> bytes:
        """Read the first byte from stdout."""
        return os.read(self.reading, 1)

    def rest(self) -> str:
        """Close stdin, which causes the program to exit, and return the rest of stdout."""
        assert self.process.stdin is not None
        self.process.stdin.close()
        text = bytearray()
        while True:
            try:
                chunk = os.read(self.reading, 1 << 16)
            except OSError:
                # Reading a pseudo-terminal fails with EIO after the program has exited.
                chunk = b""
            if not chunk:
                return text.decode()
            text += chunk


def _pipe(directory: Path) -> tuple[int, int]:
    return os.pipe()


def _named_pipe(directory: Path) -> tuple[int, int]:
    path = directory / "fifo"
    os.mkfifo(path)
    reading = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    writing = os.open(path, os.O_WRONLY)
    os.set_blocking(reading, True)
    return reading, writing


def _socket(directory: Path) -> tuple[int, int]:
    ours, theirs = socket.socketpair()
    return ours.detach(), theirs.detach()


def _terminal(directory: Path) -> tuple[int, int]:
    ours, theirs = pty.openpty()
    tty.setraw(theirs)
    return ours, theirs


KINDS = [_pipe, _named_pipe, _socket, _terminal]


MESHC = "import runpy; runpy.run_module('meshc', run_name='__main__')"


@contextmanager
def running(directory: Path, kind: Any = _pipe, *flags: str, before: str = "") -> Iterator[Child]:
    path = directory / "printing.mpl"
    path.write_text(PROGRAM.replace("DOUBLINGS", str(DOUBLINGS)))
    reading, writing = kind(directory)
    with forking.Popen(
        [sys.executable, *flags, "-c", before + MESHC, "run", "--no-color", str(path)],
        env={**os.environ, "XDG_CACHE_HOME": str(directory / "cache")},
        stdin=subprocess.PIPE,
        stdout=writing,
        stderr=subprocess.PIPE,
    ) as process:
        os.close(writing)
        watchdog = threading.Timer(HANG_TIMEOUT, process.kill)
        watchdog.start()
        try:
            yield Child(process, reading)
        finally:
            watchdog.cancel()
            process.kill()
            os.close(reading)


COUNTED = "".join(f"line {n}\n" for n in range(1, 101))


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
def test_full_stdout_blocks_only_writers_and_loses_nothing(kind: Any, tmp_path: Path) -> None:
    with running(tmp_path, kind) as child:
        child.send("much")
        assert child.first() == b"a"
        child.send("ping", "count", "sleep", "pong")
        assert [child.read_stderr_line() for _ in range(3)] == ["ping", "slept", "pong"]
        text = child.rest()
        assert text[: LARGE_SIZE - 1] == "a" * (LARGE_SIZE - 1)
        # The output of main and the counter is interleaved.
        assert text[LARGE_SIZE - 1 :].replace("end\n", "") == f"\n{COUNTED}"
        assert sorted([child.read_stderr_line(), child.read_stderr_line()]) == [
            "counted",
            "printed",
        ]
        assert child.process.wait() == 0


@pytest.mark.slow
def test_full_stdout_does_not_block_unbuffered_python(tmp_path: Path) -> None:
    with running(tmp_path, _pipe, "-u") as child:
        child.send("much")
        assert child.first() == b"a"
        child.send("ping")
        assert child.read_stderr_line() == "ping"
        assert child.rest() == "a" * (LARGE_SIZE - 1) + "\nend\n"


@pytest.mark.slow
def test_output_is_written_in_call_order(tmp_path: Path) -> None:
    with running(tmp_path) as child:
        child.send("much")
        assert child.first() == b"a"
        # The counter blocks on its first line, and the next print is queued after that line.
        # Main sleeps to let each process start, because Trio starts new ones in any order.
        for what in ("count", "little"):
            child.send(what, "sleep")
            assert child.read_stderr_line() == "slept"
        text = child.rest()[LARGE_SIZE - 1 :].split("\n")
        assert text[:3] == ["", "line 1", "b"]
        assert [line for line in text if "line" in line] == COUNTED.split("\n")[:-1]


@pytest.mark.slow
def test_blocked_writer_can_be_killed(tmp_path: Path) -> None:
    """The first write has started and is completed. The second write is dropped entirely."""
    with running(tmp_path) as child:
        child.send("much")
        assert child.first() == b"a"
        child.send("kill")
        assert child.read_stderr_line() == "down: killed"
        child.send("much", "sleep")
        assert child.read_stderr_line() == "slept"
        child.send("count", "kill")
        assert child.read_stderr_line() == "down: killed"
        text = child.rest()
        assert text[: LARGE_SIZE - 1] == "a" * (LARGE_SIZE - 1)
        assert text[LARGE_SIZE - 1 :].replace("end\n", "") == f"\n{COUNTED}"


# Simulate a map lookup during which the process cannot be parked.
NO_PARKING = (
    "from meshrt.values.preemption_marks import PREEMPTIBLE_IN_CALLBACK\n"
    "from meshrt.values.collections.map import Map\n"
    "PREEMPTIBLE_IN_CALLBACK.discard(Map._find.__code__)\n"
)


@pytest.mark.slow
def test_output_is_queued_when_the_process_cannot_be_parked(tmp_path: Path) -> None:
    with running(tmp_path, before=NO_PARKING) as child:
        child.send("much")
        assert child.first() == b"a"
        child.send("loud")
        assert child.read_stderr_line() == "loud 1"
        text = child.rest()[LARGE_SIZE - 1 :]
        assert text.startswith("\nhash 7\n") and text.endswith("\nend\n")


@pytest.mark.slow
def test_blocked_print_in_a_handler_blocks_its_service(tmp_path: Path) -> None:
    with running(tmp_path) as child:
        child.send("much")
        assert child.first() == b"a"
        child.send("clerk", "sleep")
        assert child.read_stderr_line() == "slept"
        child.send("desk")
        assert child.rest()[LARGE_SIZE - 1 :] == "\nfrom a handler\nend\n"
        assert sorted(child.read_stderr_line() for _ in range(3)) == ["desk 1", "noted", "printed"]


@pytest.mark.slow
def test_output_of_terminate_clause_is_written_after_pending_output(tmp_path: Path) -> None:
    with running(tmp_path) as child:
        child.send("tidy", "ping")
        assert child.read_stderr_line() == "ping"
        child.send("much")
        assert child.first() == b"a"
        child.send("ping")
        assert child.read_stderr_line() == "ping"
        # Main is blocked until the pending output has been written. Then the program exits.
        assert child.rest() == "a" * (LARGE_SIZE - 1) + "\nend\ntidy\n"
        assert child.process.wait() == 0


@pytest.mark.slow
def test_sigterm_stops_a_program_blocked_on_stdout(tmp_path: Path) -> None:
    with running(tmp_path) as child:
        child.send("much")
        assert child.first() == b"a"
        child.process.send_signal(signal.SIGTERM)
        # The program has a grace period of a few seconds to finish the current write.
        assert child.rest() == "a" * (LARGE_SIZE - 1) + "\n"
        assert child.process.wait() == 128 + signal.SIGTERM


def test_program_exits_when_the_reader_closes_stdout(tmp_path: Path) -> None:
    with running(tmp_path) as child:
        child.send("much")
        assert child.first() == b"a"
        null = os.open(os.devnull, os.O_RDONLY)
        os.dup2(null, child.reading)
        os.close(null)
        assert child.process.wait() == 1
        assert child.read_stderr_line() == ""


# Log more than the pipe and the queue hold, and exit while the queue is still full.
LOGS = """
from meshrt.system import log
from meshrt.process.scheduling import async_stdio

async_stdio.MAX_UNATTENDED = 100_000

async def time_out_after_progress():
    # Act like a flush whose timeout expires while a slow reader is still reading.
    backlog = async_stdio.backlog()
    while async_stdio.backlog() == backlog > 0:
        await trio.lowlevel.checkpoint()

async_stdio.wait_drained = time_out_after_progress

def main(me):
    for n in range(250):
        log.write("error", f"{n} " + "x" * 1000)
        if n == 80:
            print("the pipe is full", flush=True)
"""


@pytest.mark.slow
def test_command_loses_no_log_line_to_a_slow_reader(in_own_process: Callable[..., Any]) -> None:
    with in_own_process("import trio\n" + LOGS) as child:
        assert child.stdout.readline() == "the pipe is full\n"
        assert re.findall(r"(\d+) x", child.stderr.read()) == [str(n) for n in range(250)]
        assert child.wait() == 0


# The program fills stderr, which the test never reads.
FULL_STDERR = """
import atexit, os, signal, threading
from contextlib import suppress
from meshrt.process import lifecycle
from meshrt.process.scheduling import async_stdio
from meshrt.std.prelude import panic
from meshrt.system import run_mode, stalled_output, stdio

run_mode.RUN_MODE.is_standalone = True
lifecycle._FLUSH_SECONDS = stalled_output.TIMEOUT = 0.05
os.set_blocking(2, False)
with suppress(BlockingIOError):
    while True:
        os.write(2, bytes(4096))
os.set_blocking(2, True)
"""

STORM = """
def crash(me):
    panic("the database is away")

def main(me):
    for _ in [me.watch(spawn(crash)) for _ in range(20)]:
        yield from receive(me)
"""


def exit_status(child: subprocess.Popen[str]) -> int:
    with child:
        try:
            return child.wait(HANG_TIMEOUT)
        finally:
            child.kill()


@pytest.mark.slow
def test_summary_of_suppressed_crashes_does_not_block_the_exit(
    in_own_process: Callable[..., Any],
) -> None:
    assert exit_status(in_own_process(FULL_STDERR + STORM)) == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    "write",
    [
        "async_stdio.MAX_UNATTENDED = 1; async_stdio.parkable = lambda: None; "
        "stdio.write_error('x'); stdio.write_error('y')",
        "threading.Thread(target=os.write, args=(2, b'x')).start()",
        pytest.param("print('x', file=sys.stderr)", marks=pytest.mark.slow),
        pytest.param("atexit.register(stdio.queue_error_line, 'x')", marks=pytest.mark.slow),
    ],
    ids=["critical section", "thread", "print", "atexit"],
)
def test_blocked_write_does_not_outlast_sigterm(
    write: str, in_own_process: Callable[..., Any]
) -> None:
    main = f"def main(me):\n    signal.raise_signal(signal.SIGTERM)\n    {write}\n"
    assert exit_status(in_own_process(FULL_STDERR + main)) == 128 + signal.SIGTERM
