"""Recursion limits: deep recursion works, and infinite recursion panics instead of segfaulting.

Each program runs in its own OS process, in case the interpreter does crash.
"""

import os
import resource
import subprocess
import sys
from collections.abc import Callable
from functools import partial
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


def with_stack(megabytes: int) -> dict[str, Any]:
    """Return the options for a program with this limit on its C stack, and a checking allocator."""
    return {
        "preexec_fn": partial(resource.setrlimit, resource.RLIMIT_STACK, (megabytes << 20,) * 2),
        "env": os.environ | {"PYTHONMALLOC": "debug"},
    }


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
    assert (status, out) == (101, "stack overflow\n" * 2 + "True 50000\n"), err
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
@pytest.mark.parametrize(
    "switch", ["Suspending(waits)()", "preemption.preempt(me)"], ids=["waiting", "preempted"]
)
def test_switch_at_each_depth_frees_deferred_objects_once(
    in_own_process: Start, switch: str
) -> None:
    ran = in_own_process(
        PROGRAMS
        + f"""
def waits(me):
    yield me.yield_turn()

def actor(me):
    def down(_):
        # Freeing this reaches the end of the stack, where CPython defers the rest.
        nested = None
        for _ in range(2000):
            nested = [nested]
        del nested
        {switch}
        return sorted([0], key=down)
    down(0)

def main(me):
    print((yield from end_of(me, actor)))
""",
        **with_stack(1),
    )
    status, out, err = finish(ran)
    assert (status, out) == (0, "stack overflow\n"), err


@pytest.mark.slow
def test_endless_loop_near_the_stack_limit_does_not_keep_the_cpu(in_own_process: Start) -> None:
    ran = in_own_process(
        PROGRAMS
        + """
from meshrt.process.core.greenlet_guard import may_switch

def down(me):
    return sorted([me], key=down) if may_switch() else forever(me)

def main(me):
    print((yield from end_of(me, down)))
""",
        **with_stack(1),
    )
    status, out, err = finish(ran)
    assert (status, out) == (0, "stack overflow\n"), err


# CPython's own `throw` and `close` need more than 1 MiB of stack for this chain.
DEEP_CHAIN = """
import os, signal
from meshrt.process.multicore import worker_main
from meshrt.process.sockets.session import _without_mailbox

# Only the runtime has clean-up code, and it is not preempted.
del __mesh__

def chain(me, parent, n=30_000):
    try:
        if n:
            yield from chain(me, parent, n - 1)
        else:
            parent.send("at the bottom")
            yield from receive(me)
    finally:
        log.append(n)
        if n == 15_000:
            yield me.yield_turn()
        if n == 30_000:
            print("in order:", log == list(range(n + 1)))

def in_callback(me, parent):
    Suspending(chain)(parent)

def in_socket(me, parent):
    yield from _without_mailbox(me, chain(me, parent))

def in_worker(me, parent):
    try:
        worker_main._run(chain(me, parent))
    except worker_main.NeedsScheduler:
        me.waiting = False
"""

STOPS = {
    "exit signal": ("pid.exit(me, SHUTDOWN, linked=False)", 0),
    "kill": ("pid.interrupt(KILLED)", 0),
    "crash of main": ("me.link(pid); raise Panic('main')", 101),
    "exit of the program": ("sys.exit(3)", 3),
    "SIGTERM": ("os.kill(os.getpid(), signal.SIGTERM); yield from me.sleep(60_000)", 143),
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("entry", "stop"), [*(("chain", stop) for stop in STOPS), ("in_callback", "exit signal")]
)
def test_deep_process_stops_and_cleans_up_in_order(
    in_own_process: Start, entry: str, stop: str
) -> None:
    statement, expected = STOPS[stop]
    ran = in_own_process(
        DEEP_CHAIN
        + f"""
def main(me):
    pid = spawn({entry}, me)
    yield from receive(me)
    {statement}
""",
        **with_stack(1),
    )
    status, out, err = finish(ran)
    assert (status, out) == (expected, "in order: True\n"), err


@pytest.mark.slow
@pytest.mark.parametrize("entry", ["in_socket", "in_worker"])
def test_deep_chain_that_must_not_receive_is_unwound(in_own_process: Start, entry: str) -> None:
    ran = in_own_process(
        DEEP_CHAIN + f"def main(me):\n    spawn({entry}, me)\n    yield from receive(me)",
        **with_stack(1),
    )
    status, out, err = finish(ran)
    assert (status, out) == (0, "in order: True\n"), err
    assert ("cannot use `receive`" in err) == (entry == "in_socket")


@pytest.mark.slow
def test_partly_read_recursive_flat_map_is_freed(in_own_process: Start) -> None:
    ran = in_own_process(
        """
from meshrt.std.iter import flat_map

def items(n):
    return flat_map([n - 1], items) if n else [1, 2]

def main(me):
    print(next(iter(items(30_000))))
""",
        **with_stack(1),
    )
    assert finish(ran) == (0, "1\n", "")


@pytest.mark.slow
def test_subprocess_inherits_the_original_stack_limit(in_own_process: Start) -> None:
    def limit() -> None:
        hard = resource.getrlimit(resource.RLIMIT_STACK)[1]
        resource.setrlimit(resource.RLIMIT_STACK, (4 << 20, hard))

    source = "import os\ndef main(me):\n    os.system('ulimit -s')"
    assert finish(in_own_process(source, preexec_fn=limit)) == (0, "4096\n", "")


@pytest.mark.slow
@pytest.mark.skipif(not sys.platform.startswith("linux"), reason="needs Linux stack limits")
@pytest.mark.parametrize("megabytes", [1, *slow(8)])
@pytest.mark.parametrize("name", ["suspending", "through C code"])
def test_overflow_panics_under_a_hard_stack_size_limit(
    in_own_process: Start, name: str, megabytes: int
) -> None:
    ran = in_own_process(
        PROGRAMS
        + f"""
def main(me):
    print(plain(100), flush=True)
    {OVERFLOWS[name]}
    yield
""",
        **with_stack(megabytes),
    )
    status, out, err = finish(ran)
    assert (status, out) == (101, "100\n")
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
    assert (status, out) == (101, "1000\n")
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
