"""A closed or unread standard stream neither kills nor hangs a server."""

import os
import re
import subprocess
from collections.abc import Callable
from typing import Any

import pytest

# The server waits for a line of input, prints 3 MB in several ways, and runs `LAST`.
SERVER = """
import atexit, logging, os, threading
from meshrt.system import log
from meshrt.process import lifecycle
from meshrt.process.scheduling.server_output import become_server
from meshrt.std.prelude import panic, println
from meshrt.system import output_buffer, run_mode, stdio

run_mode.RUN_MODE.is_standalone = True
output_buffer.PATIENCE = 0
library = logging.Logger("library")
library.addHandler(logging.StreamHandler(sys.stdout))
LINE = "x" * 9999

def early(me):
    println("e" * 99_999)

def crash(me):
    panic("the database is away")

def main(me):
    # This process is blocked in its write when the program becomes a server.
    me.watch(spawn(early))
    while not lifecycle.async_stdio.backlog():
        yield from me.sleep(1)
    become_server()
    yield from receive(me)
    os.write(2, b"serving\\n")
    sys.stdin.readline()
    for _ in range(75):
        println(LINE)
        print(LINE, flush=True)
        library.error(LINE)
        thread = threading.Thread(target=print, args=(LINE,), kwargs={"flush": True})
        thread.start()
        thread.join()
    LAST
"""


@pytest.mark.slow
def test_server_drops_unread_output_and_reports_it(in_own_process: Callable[..., Any]) -> None:
    last = "stdio.write_error(f'counted {stdio.DROPPED_BYTES[0][0]}\\n')"
    source = SERVER.replace("LAST", last)
    with in_own_process(source, stdin=subprocess.DEVNULL) as child:
        assert child.stderr.readline() == "serving\n"
        assert child.stderr.readline().endswith("cannot be written: it is not being read\n")
        dropped = int(child.stderr.readline().removeprefix("counted "))
        output = child.stdout.read()
        assert re.fullmatch(r"e{99999}\n(x{9999}\n)+", output)
        assert len(output) + dropped in (3_100_000, 3_100_001)
        assert f"has resumed after {dropped} bytes were dropped" in child.stderr.read()
        assert child.wait() == 0


@pytest.mark.slow
def test_server_exits_normally_with_closed_stdout_and_unread_stderr(
    in_own_process: Callable[..., Any],
) -> None:
    last = """for _ in range(150):
        log.write("error", LINE)
    me.watch(spawn(crash))
    yield from receive(me)
    print(LINE, file=sys.stderr)
    atexit.register(print, LINE, file=sys.stderr)
    lifecycle._FLUSH_SECONDS = 0.01"""
    source = SERVER.replace("LAST", last)
    with in_own_process(source, stdin=subprocess.PIPE) as child:
        try:
            assert child.stderr.readline() == "serving\n"
            child.stdout.close()
            child.stdin.close()
            assert child.wait(40) == 0
        finally:
            child.kill()
        assert "standard output cannot be written: Broken pipe" in child.stderr.readline()


# The program could become a server, but never does.
COMMAND = """
import os
from meshrt.system.loading.loader import declare_server, start_logging
from meshrt.process import lifecycle
from meshrt.std.prelude import println

declare_server()
start_logging()
lifecycle._FLUSH_SECONDS = 0.001

def main(me):
    println("first")
    os.write(2, b"continued\\n")
    while ENDLESS:
        println("more")
    yield from me.sleep(1)
"""


@pytest.mark.parametrize("is_endless", [pytest.param(False, marks=pytest.mark.slow), True])
def test_command_of_a_server_program_still_fails_on_a_closed_output(
    in_own_process: Callable[..., Any], is_endless: bool
) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    with in_own_process(COMMAND.replace("ENDLESS", str(is_endless)), stdout=writer) as child:
        os.close(writer)
        assert (child.stderr.read(), child.wait()) == ("continued\n", 1)


@pytest.mark.slow
def test_first_lines_do_not_wait_for_a_full_pipe_and_are_not_lost(
    in_own_process: Callable[..., Any],
) -> None:
    reader, writer = os.pipe()
    os.set_blocking(writer, False)
    size = os.write(writer, bytes(1 << 20))
    os.set_blocking(writer, True)
    source = COMMAND.replace("ENDLESS", "False")
    with in_own_process(source, stdout=writer) as child, open(reader, "rb") as output:
        os.close(writer)
        assert child.stderr.readline() == "continued\n"
        with pytest.raises(subprocess.TimeoutExpired):
            child.wait(0.15)
        assert (output.read()[size:], child.wait()) == (b"first\n", 0)
