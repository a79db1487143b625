"""A program without a launcher exits within its shutdown timeout, even if it is stuck."""

import os
import signal
from collections.abc import Callable
from typing import Any

import pytest

PROGRAM = """
import ctypes, os, signal, threading, time
from meshrt.process.api import scheduler
from meshrt.process import shutdown_deadline
from meshrt.process.scheduling.server_output import become_server
from meshrt.system.run_mode import RUN_MODE

# Like Python code in a `:here` call, this code must not be preempted.
del __mesh__
RUN_MODE.is_standalone = True
shutdown_deadline._LOG_SECONDS = {log_seconds}
shutdown_deadline._PATIENCE = {patience}

def terminate():
    os.kill(os.getpid(), signal.SIGTERM)

def blocked():
    time.sleep(600)

def holding_the_gil():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    ctypes.PyDLL(None).sleep(600)

async def slow():
    import trio
    await trio.sleep(1.3)
    print("finished")

def main(me):
    {body}
    yield from me.receive()
"""

Start = Callable[..., Any]


def outcome(
    start: Start, body: str, log_seconds: float = 60, patience: float = 0.05
) -> tuple[int, str, str]:
    source = PROGRAM.format(body=body, log_seconds=log_seconds, patience=patience)
    with start(source, env=os.environ | {"MESH_SHUTDOWN_TIMEOUT_MS": "50"}) as child:
        try:
            output, errors = child.communicate(timeout=40)
        finally:
            child.kill()
    return child.returncode, output, errors


@pytest.mark.parametrize(
    ("body", "status"),
    [
        ("terminate(); blocked()", 128 + signal.SIGTERM),
        pytest.param(
            "threading.Thread(target=blocked).start(); terminate()",
            128 + signal.SIGTERM,
            marks=pytest.mark.slow,
        ),
        ("become_server(); threading.Thread(target=blocked).start(); sys.exit(3)", 3),
    ],
    ids=["scheduler", "thread", "thread of a failed server"],
)
def test_stuck_program_logs_its_stacks_and_exits(
    in_own_process: Start, body: str, status: int
) -> None:
    code, _, errors = outcome(in_own_process, body)
    assert code == status
    assert "has not stopped within 0.05 s (MESH_SHUTDOWN_TIMEOUT_MS)" in errors
    assert "(most recent call first):\n  File " in errors


@pytest.mark.slow
def test_program_exits_while_a_call_holds_the_gil(in_own_process: Start) -> None:
    assert outcome(in_own_process, "terminate(); holding_the_gil()", log_seconds=0)[0] in (1, 143)


@pytest.mark.slow
def test_shutdown_may_take_longer_while_the_scheduler_runs(in_own_process: Start) -> None:
    body = "scheduler.before_shutdown(slow); terminate()"
    assert outcome(in_own_process, body, patience=1) == (128 + signal.SIGTERM, "finished\n", "")
