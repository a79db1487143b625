"""Programs that start as process 1 of a PID namespace, or get SIGTERM while they start."""

from __future__ import annotations

import os
import pty
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from meshc.build import artifact
from meshc.build.program import Program as Compiled
from meshrt.process.scheduling import preemption
from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.namespaces import children, unshare
from tests.support.project_files import write_files

TIMEOUT = 40

ORPHANS = """
import os, subprocess, sys, time
def __mesh_main__():
    child = subprocess.Popen(["sh", "-c", "exit 7"])
    # The orphan exits after its parent, when the pipe is closed.
    parent = subprocess.Popen(["sh", "-c", "exec 3<&0; cat <&3 >&2 & echo $!"], stdin=-1, stdout=-1)
    orphan = int(parent.stdout.readline())
    parent.wait()
    parent.stdin.close()
    while os.path.exists(f"/proc/{orphan}"):
        time.sleep(0.01)
    sys.exit(child.wait())
"""

SLOW_IMPORT = 'print("waiting", flush=True)\nimport time\ntime.sleep(600)\n'

LOADING = '@python("slow.load", :here) fn load() -> String\nlet model = load()\n{}\n'

SLOW_LOAD = {
    "slow.py": """
import os, time
def load():
    try:
        os.write(1, b"waiting\\n")
        time.sleep(600)
    finally:
        time.sleep(0.02)
        os.write(1, b"cleaned up\\n")
"""
}

# The program reports each SIGINT, and exits on SIGWINCH.
INTERRUPTS = """
import signal, sys
def __mesh_main__():
    numbers = {signal.SIGINT, signal.SIGWINCH}
    signal.pthread_sigmask(signal.SIG_BLOCK, numbers)
    print("waiting", flush=True)
    if sys.stdin.isatty():
        input()
    print("ready", flush=True)
    while signal.sigwait(numbers) == signal.SIGINT:
        print("interrupted", flush=True)
"""


def built(directory: Path, text: str) -> str:
    code = compile(text, "main.mpl", "exec", dont_inherit=True)
    output = str(directory / "program")
    artifact.write_runnable(Compiled({"mesh.main": code}, False, ("", "")), output)
    return output


@contextmanager
def process_one(*command: str, stdin: int = subprocess.DEVNULL) -> Iterator[subprocess.Popen[str]]:
    """Run a command as process 1 and as a session leader, like a container runtime."""
    session = ["setsid", *(["--ctty"] if stdin != subprocess.DEVNULL else [])]
    with subprocess.Popen(
        [*unshare(), *session, *command], stdin=stdin, stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def next_line(process: subprocess.Popen[str]) -> str:
    assert process.stdout is not None
    return process.stdout.readline().strip()


def assert_stops_on_sigterm(*command: str) -> None:
    with process_one(*command) as process:
        assert next_line(process) == "waiting"
        os.kill(*children(process.pid), signal.SIGTERM)
        assert process.wait(TIMEOUT) == 128 + signal.SIGTERM


def test_orphans_are_reaped_and_subprocesses_keep_their_status(tmp_path: Path) -> None:
    with process_one(built(tmp_path, ORPHANS)) as process:
        assert process.wait(TIMEOUT) == 7


@pytest.mark.slow
def test_sigterm_stops_a_built_program_during_its_imports(tmp_path: Path) -> None:
    assert_stops_on_sigterm(built(tmp_path, SLOW_IMPORT))


@pytest.mark.slow
def test_sigterm_stops_meshc_run_during_a_top_level_let(tmp_path: Path) -> None:
    write_files(tmp_path, {"main.mpl": LOADING.format("fn main() = println(model)"), **SLOW_LOAD})
    assert_stops_on_sigterm(sys.executable, "-m", "meshc", "run", str(tmp_path))


@pytest.mark.slow
def test_sigterm_aborts_a_here_call_that_blocks_the_scheduler(tmp_path: Path) -> None:
    main = LOADING.format("fn main() = HTTP.serve(HTTP.router(), 0)")
    write_files(tmp_path, {"main.mpl": main, **SLOW_LOAD})
    with killing_programs():
        program = Program(tmp_path, constants={f"{preemption.__name__}._ABORT_SECONDS": 0})
        program.expect("waiting")
        assert program.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
    assert program.output == ["waiting", "cleaned up"]


@pytest.mark.slow
@pytest.mark.parametrize("sender", ["terminal", "killpg"])
def test_signal_to_the_process_group_arrives_once(sender: str, tmp_path: Path) -> None:
    keyboard, terminal = pty.openpty()
    stdin = terminal if sender == "terminal" else subprocess.DEVNULL
    with (
        open(keyboard, "wb", buffering=0) as keys,
        open(terminal, "rb"),
        process_one(built(tmp_path, INTERRUPTS), stdin=stdin) as process,
    ):
        assert next_line(process) == "waiting"
        keys.write(b"\n")
        assert next_line(process) == "ready"
        (init,) = children(process.pid)
        if sender == "terminal":
            # Two pending signals would merge, so process 1 must get its copy later.
            os.kill(init, signal.SIGSTOP)
            keys.write(b"\x03")
            assert next_line(process) == "interrupted"
            os.kill(init, signal.SIGCONT)
        else:
            assert os.getpgid(*children(init)) != init
            os.killpg(init, signal.SIGINT)
            assert next_line(process) == "interrupted"
        os.kill(init, signal.SIGWINCH)
        assert process.communicate(timeout=TIMEOUT) == ("", None)
        assert process.returncode == 0
