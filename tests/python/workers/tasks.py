"""Python functions, well behaved or not, for the steps of `test_workers.py`."""

import asyncio
import atexit
import ctypes
import io
import multiprocessing
import os
import re
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

# Only the main thread may do this.
signal.signal(signal.SIGUSR1, signal.SIG_IGN)

KEPT = []
THREADS = threading.Barrier(64)
TASKS = asyncio.Barrier(64)


def run(name):
    note(name)
    return globals()[name]()


def note(text):
    with open("notes", "a") as file:
        file.write(f"{text}\n")


def count(text):
    return Path("notes").read_text().split().count(text)


def wait_for(text, times=1):
    while count(text) < times:
        time.sleep(0.01)


def pid():
    return str(os.getpid())


def fail():
    raise ValueError("no")


def leave():
    sys.exit(3)


def wrong_type():
    return 1


def ordinary():
    atexit.register(note, "atexit")
    KEPT.append(open("unflushed", "w"))  # noqa: SIM115
    KEPT[-1].write("data")
    child = multiprocessing.get_context("fork").Process(target=time.sleep, args=(600,))
    child.start()
    child.terminate()
    child.join()
    status = subprocess.call("exit 7", shell=True)
    return f"{status} {child.exitcode} {sys.stdin.read()!r} {sys.prefix}"


def meet_threads():
    THREADS.wait()
    return "met"


async def meet_tasks():
    await TASKS.wait()
    return "met"


async def meet_offloaded():
    await asyncio.to_thread(THREADS.wait, 60)
    return "met"


async def overlap_offloaded():
    return await asyncio.to_thread(run, "overlap")


class ResponseError(Exception):
    def __getattr__(self, name):
        raise KeyError(name)


def fail_without_attributes():
    raise ResponseError("no")


def print_among_signals():
    signal.signal(signal.SIGALRM, lambda *_: print("tick"))
    for delay in range(1, 21):
        signal.setitimer(signal.ITIMER_REAL, delay / 10_000)
        sys.stdout.write("x" * 400_000 + "\n")
    signal.setitimer(signal.ITIMER_REAL, 0)
    return "printed"


def fork_children():
    statuses = []
    for function in leave, fail, pid:
        if (child := os.fork()) == 0:
            return function()
        statuses.append(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
    return str(statuses)


def victim():
    wait_for("victim", 2)
    return "survived"


def segfault(depth=90):
    # The report of a deep stack takes hundreds of writes.
    if depth:
        segfault(depth - 1)
    wait_for("victim")
    ctypes.string_at(0)


def exit_beside_child():
    wait_for("victim")
    # This fork runs none of Python's hooks, so the child keeps the worker's sockets.
    if (child := ctypes.PyDLL(None).fork()) == 0:
        time.sleep(600)
    note(child)
    os._exit(9)


def backtrack():
    wait_for("victim")
    re.match(r"(a+)+$", "a" * 99 + "!")


def grow():
    wait_for("victim")
    KEPT.append(b"x" * (170 << 20))
    time.sleep(600)


def hang():
    note(pid())
    note(subprocess.Popen(["sleep", "600"], start_new_session=True).pid)
    time.sleep(600)


def hold_gil():
    note(pid())
    note(os.getppid())
    note(subprocess.Popen(["sleep", "600"]).pid)
    note("holding")
    ctypes.PyDLL(None).sleep(600)


async def sleep():
    try:
        await asyncio.sleep(600)
    finally:
        note("cancelled")


async def await_block():
    while not count("unblocked"):
        await asyncio.sleep(0.01)
    return "awaited"


async def block_loop():
    wait_for("outside")
    note("unblocked")
    return "blocked"


def beside_block():
    wait_for("unblocked")
    return "threaded"


def drain():
    note(pid())
    note(os.getppid())
    note("draining")
    wait_for("signalled")
    note("drained")
    return ""


def kill_fork_server():
    if count("kill_fork_server") == 1:
        os.kill(os.getppid(), signal.SIGKILL)
        os._exit(1)
    return "survived"


def neighbour():
    wait_for("overlap")
    # This keeps the worker alive beyond the timeout and the backoff of the other step.
    time.sleep(2)
    return ""


def overlap():
    if count("overlap") == 1:
        Path("first").write_text(pid())
        time.sleep(600)
    return str(Path("/proc", Path("first").read_text()).exists())


def close_loop():
    try:
        loop = asyncio.get_event_loop()
    except RuntimeError:
        loop = asyncio.new_event_loop()
        asyncio.set_event_loop(loop)
    result = loop.run_until_complete(asyncio.sleep(0, "ran"))
    loop.close()
    return result


def interrupt_child():
    if (child := os.fork()) == 0:
        try:
            signal.raise_signal(signal.SIGINT)
        except KeyboardInterrupt:
            os._exit(42)
        os._exit(0)
    return str(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))


def wrap_output():
    sys.stdout = io.TextIOWrapper(sys.stdout.buffer, encoding="utf-8")
    print("printed")
    return "returned"


def thread_variables():
    return " ".join(os.environ.get(f"{name}_NUM_THREADS", "-") for name in ("OMP", "MKL", "BLIS"))


def fragment():
    """Leave 200 MB that are free or in cycles, between small blocks that stay in use."""
    cycles = []
    for _ in range(200):
        cycles.append([cycles, b"x" * 10**6])
        KEPT.append(bytes(5000))
    return pid()


def kept():
    return str(len(KEPT))
