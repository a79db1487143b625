"""Lifecycle of Mesh processes in a Python host program."""

import gc
import signal
import subprocess
import sys
from concurrent.futures import Future, wait
from datetime import timedelta
from pathlib import Path
from queue import Empty
from typing import Any

import pytest
import trio

HERE = Path(__file__).parent


@pytest.mark.slow
@pytest.mark.parametrize(
    ("program", "number", "output"),
    [
        ("interrupted", signal.SIGINT, "closed\n"),
        ("interrupted", signal.SIGTERM, "closed\n"),
        ("finishing", signal.SIGINT, "finished 1\nclosed\n"),
    ],
)
def test_signal_stops_processes_gracefully(
    program: str, number: signal.Signals, output: str
) -> None:
    with subprocess.Popen(
        [sys.executable, HERE / "callers" / f"{program}.py"],
        cwd=HERE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as running:
        try:
            assert running.stdout is not None
            assert running.stdout.readline() == "open\n"
            running.send_signal(number)
            assert running.communicate(timeout=60) == (output, "")
            assert running.returncode == 128 + number
        finally:
            running.kill()


def outcome(code: str) -> tuple[int, str, str]:
    """Run Python code, and return its exit status, its stdout and the last line of its stderr."""
    done = subprocess.run(
        [sys.executable, "-c", code],
        cwd=HERE,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    return done.returncode, done.stdout, (done.stderr.splitlines() or [""])[-1]


START = "import meshc.importer as m; shop = m.install('shop'); from meshrt.python import *; "


@pytest.mark.slow
@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("print(run(shop.slow, 1))", (0, "1\n", "")),
        ("run(lambda: 1 / 0)", (1, "", "ZeroDivisionError: division by zero")),
        ("run(exit, 3)", (3, "", "")),
        # The first call that needs the runtime starts it. It stops when the program exits.
        ("i = Inbox(); shop.keep(i.pid); print(i.get())", (0, "open\nclosed\n", "")),
        # Messages sent before shutdown are still handled.
        ("run(lambda: send(shop.printer.spawn(), 'hello'))", (0, "hello\n", "")),
        (
            "import os; inbox = Inbox(); child = os.fork(); "
            "child or shop.slow(2); print(os.wait()[1])",
            (
                0,
                "256\n",
                "RuntimeError: Mesh processes do not survive a fork, and the parent had processes "
                "or connections. Call `meshrt.python.stop()` before the fork, or use "
                "multiprocessing's `spawn`",
            ),
        ),
        (
            "shop.slow(1); run(print)",
            (
                1,
                "",
                "RuntimeError: Mesh processes are already running: call `run` before using them",
            ),
        ),
        (
            "shop.slow(1); stop(); print(run(shop.slow, 1)); print(shop.slow(2))",
            (0, "1\n2\n", ""),
        ),
    ],
)
def test_exit_status_and_output_of_host_programs(code: str, expected: tuple[int, str, str]) -> None:
    assert outcome(START + code) == expected


@pytest.mark.slow
def test_project_without_processes_imports_no_event_loop() -> None:
    code = "import sys, meshc.importer as m; tax_rate = m.install('shop/pricing/tax_rate.mpl'); "
    shown = "print(tax_rate.gross(100), {'trio', 'asyncio'} & sys.modules.keys())"
    assert outcome(code + shown) == (0, "120 set()\n", "")


def test_async_python_function_runs_as_a_process(mesh: object) -> None:
    from meshrt.python import Inbox, receive, send, start

    async def doubler(name: str) -> None:
        while True:
            sender, n = await receive()
            send(sender, f"{name}: {2 * n}")

    inbox = Inbox()
    pid = start(doubler, "worker")
    send(pid, (inbox.pid, 4))
    assert inbox.get(60_000) == "worker: 8"


def test_inbox_timeout_is_in_milliseconds_or_a_timedelta(
    mesh: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    waits = []

    def recording_wait(requests: list[Future[Any]], seconds: float | None) -> Any:
        waits.append(seconds)
        return wait(requests, 0)

    inbox = mesh.Inbox()
    monkeypatch.setattr("meshrt.python.actors.inbox.wait", recording_wait)
    for timeout in (0, 2, 5000, timedelta(hours=1), None):
        with pytest.raises(Empty):
            inbox.get(timeout)
    assert waits == [0, 0.002, 5, 3600, None]
    with pytest.raises(mesh.Mismatch, match="whole milliseconds"):
        inbox.get(0.5)


def test_inbox_frees_the_request_of_a_timed_out_or_cancelled_read(mesh: Any) -> None:
    def count_futures() -> int:
        gc.collect()
        return sum(type(value) is Future for value in gc.get_objects())

    async def cancel_read() -> None:
        with trio.move_on_after(0):
            await inbox.aget()

    inbox = mesh.Inbox()
    before = count_futures()
    for _ in range(10):
        with pytest.raises(Empty):
            inbox.get(0)
        trio.run(cancel_read)
    assert count_futures() <= before
    inbox.pid.send("late")
    assert inbox.get(60_000) == "late"
