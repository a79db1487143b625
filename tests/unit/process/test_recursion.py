"""Recursion limits: deep recursion works, and infinite recursion panics instead of segfaulting.

Each program runs in its own OS process, in case the interpreter does crash.
"""

import subprocess
import sys
from collections.abc import Callable
from typing import Any

import pytest

from meshrt.system.crash.report import position_of
from tests.support.log_lines import without_heads
from tests.support.tiers import sampled, slow

Start = Callable[..., "subprocess.Popen[str]"]

PROGRAMS = """

def plain(n):
    return 0 if n == 0 else 1 + plain(n - 1)

def suspending(me, n):
    if n == 0:
        yield from me.sleep(1)
        return 0
    return 1 + (yield from suspending(me, n - 1))

def endless(n):
    return 1 + endless(n + 1)

def endless_suspending(me, n):
    if n < 0:
        yield
    return 1 + (yield from endless_suspending(me, n + 1))

def endless_in_c(n):
    return sorted([n], key=endless_in_c)

def endless_in_greenlets(me, n):
    if n < 0:
        yield
    return sorted([n], key=Suspending(endless_in_greenlets))

class Node:
    def __eq__(self, other):
        return [Node()] == [Node()]

def in_greenlet(function):
    # Under plain code, and after others have run in the meantime.
    def waits(me, x):
        yield from me.sleep(1)
        return function()
    return lambda: min([1], key=Suspending(waits))

def end_of(me, entry, *arguments):
    pid = spawn(entry, *arguments)
    me.watch(pid)
    return (yield from receive(me))[3]
"""

OVERFLOWS = {
    "non-suspending": "endless(0)",
    "suspending": "yield from endless_suspending(me, 0)",
    "through C code": "endless_in_c(0)",
    "through comparisons": "[Node()] == [Node()]",
    "through suspending callbacks": "yield from endless_in_greenlets(me, 0)",
    "in a greenlet": "in_greenlet(lambda: endless(0))()",
    "through C code in a greenlet": "in_greenlet(lambda: endless_in_c(0))()",
}


def finish(process: subprocess.Popen[str]) -> tuple[int, str, str]:
    """Wait for the process, and return its exit status, stdout and stderr."""
    with process:
        out, err = process.communicate(timeout=60)
    return process.returncode, out, err


@pytest.mark.slow
def test_non_suspending_recursion_reaches_depth_100000(in_own_process: Start) -> None:
    ran = in_own_process(
        PROGRAMS
        + """
def deep(me, to):
    to.send(plain(100_000))

def main(me):
    print(plain(100_000))
    spawn(deep, me)
    print((yield from receive(me)))
    spawn_value(in_greenlet(lambda: me.send(plain(100_000))))
    print((yield from receive(me)))
"""
    )
    assert finish(ran) == (0, "100000\n" * 3, "")


@pytest.mark.slow
def test_suspending_recursion_reaches_depth_15000(in_own_process: Start) -> None:
    ran = in_own_process(
        PROGRAMS
        + """
def deep(me, to):
    to.send((yield from suspending(me, 15_000)))

def main(me):
    print((yield from suspending(me, 15_000)))
    for _ in range(3):
        spawn(deep, me)
    for _ in range(3):
        print((yield from receive(me)))
    spawn_value(lambda: me.send(Suspending(suspending)(15_000)))
    print((yield from receive(me)))
"""
    )
    assert finish(ran) == (0, "15000\n" * 5, "")


@pytest.mark.slow
@pytest.mark.parametrize("name", sampled(OVERFLOWS, 7))
def test_infinite_recursion_panics_with_stack_overflow(in_own_process: Start, name: str) -> None:
    # Plain calls use no C stack, so their result does not depend on the size of the limit.
    depth = "60_000" if name in ("non-suspending", "in a greenlet") else "lifecycle._DEPTH"
    ran = in_own_process(
        PROGRAMS
        + f"""
from meshrt.process import lifecycle
lifecycle._DEPTH = min(lifecycle._DEPTH, {depth})

def actor(me):
    {OVERFLOWS[name]}

def main(me):
    other = spawn(idle)
    for _ in range(2):
        print((yield from end_of(me, actor)))
    print(other.alive, plain(50_000), flush=True)
    {OVERFLOWS[name]}
"""
    )
    status, out, err = finish(ran)
    assert (status, out) == (1, "stack overflow\n" * 2 + "True 50000\n"), err
    lines = err.splitlines()
    assert len(lines) == 3
    for line in lines:
        assert without_heads(line).startswith("Mesh panic at ") and line.endswith(
            ": stack overflow"
        )


def test_deep_recursion_can_be_preempted(in_own_process: Start) -> None:
    ran = in_own_process(
        PROGRAMS
        + """
def deep_and_busy(n):
    return burn(24) if n == 0 else deep_and_busy(n - 1)

def deep(me, to):
    to.send(deep_and_busy(50_000))

def main(me):
    for _ in range(3):
        spawn(deep, me)
    for _ in range(3):
        print((yield from receive(me)))
"""
    )
    assert finish(ran) == (0, "46368\n" * 3, "")


@pytest.mark.slow
def test_suspending_near_the_stack_limit_panics(in_own_process: Start) -> None:
    """Near the limit CPython defers deallocations, and a greenlet switch would double-free them."""
    ran = in_own_process(
        PROGRAMS
        + """
def waits(me, _):
    yield from me.sleep(1)

def down(n):
    try:
        return sorted([n], key=down)
    except RecursionError:
        dropped = [[[None]]]
        del dropped
        return min([n], key=Suspending(waits))

def actor(me):
    down(0)
    yield

def main(me):
    for _ in range(5):
        print((yield from end_of(me, actor)))
"""
    )
    status, out, err = finish(ran)
    assert (status, out) == (0, "stack overflow\n" * 5), err


@pytest.mark.slow
@pytest.mark.skipif(not sys.platform.startswith("linux"), reason="needs Linux stack limits")
@pytest.mark.parametrize("megabytes", [1, *slow(8)])
@pytest.mark.parametrize("name", ["suspending", "through C code"])
def test_overflow_panics_under_a_hard_stack_size_limit(
    in_own_process: Start, name: str, megabytes: int
) -> None:
    import resource

    def small() -> None:
        resource.setrlimit(resource.RLIMIT_STACK, (megabytes << 20, megabytes << 20))

    options: dict[str, Any] = {"preexec_fn": small}
    ran = in_own_process(
        PROGRAMS
        + f"""
def main(me):
    print(plain(100), flush=True)
    {OVERFLOWS[name]}
    yield
""",
        **options,
    )
    status, out, err = finish(ran)
    assert (status, out) == (1, "100\n")
    assert err.endswith(": stack overflow\n") and err.count("\n") == 1


@pytest.mark.slow
def test_overflow_panics_outside_the_main_thread(in_own_process: Start) -> None:
    ran = in_own_process(
        PROGRAMS
        + """
def main(me):
    print(plain(1000), flush=True)
    yield from endless_suspending(me, 0)

def in_thread():
    import threading
    status = []
    thread = threading.Thread(target=lambda: status.append(run(main)))
    thread.start()
    thread.join()
    return status[0]
""",
        "in_thread()",
    )
    status, out, err = finish(ran)
    assert (status, out) == (1, "1000\n")
    assert err.endswith(": stack overflow\n") and err.count("\n") == 1


@pytest.mark.slow
def test_recursion_limit_is_restored(in_own_process: Start) -> None:
    ran = in_own_process(
        """
before = sys.getrecursionlimit()
def main(me):
    print(sys.getrecursionlimit() > before)
""",
        "run(main) or sys.getrecursionlimit() != before",
    )
    assert finish(ran) == (0, "True\n", "")


def test_overflow_in_a_signal_handler_is_reported_at_the_recursive_call() -> None:
    names: dict[str, Any] = {"__mesh__": "Main"}
    exec(compile("def down(n):\n    return 1 + down(n + 1)", "main.mpl", "exec"), names)

    # Like a signal handler, a profile function runs at the entry of a function.
    def overflow(frame: Any, event: str, _argument: object) -> None:
        if event == "call" and frame.f_globals is names and frame.f_locals["n"] == 3:
            raise RecursionError

    with pytest.raises(RecursionError) as raised:
        sys.setprofile(overflow)
        names["down"](0)
    assert position_of(raised.value) == ("main.mpl", 2)
