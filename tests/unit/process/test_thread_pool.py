"""The pool of threads: its brief waits, its limits, and the queue between two threads."""

import threading
from collections.abc import Callable
from contextvars import ContextVar
from pathlib import Path
from typing import Any

import pytest

from meshrt.process.scheduling import thread_offload, thread_pool
from meshrt.system.thread_queue import FOREVER, NOTHING, ThreadQueue, timeout_of
from meshrt.web.http import static_files, uploads
from tests.support.blocked_call import BlockedCall

Program = Callable[..., Any]

IMPORTS = """
from meshrt.process.observe.process_info import status
from meshrt.process.scheduling.thread_offload import _IO_CALLS as limit, in_pool
from meshrt.python.calls.thread import CallSite, callback, in_thread
"""


@pytest.fixture
def waits(monkeypatch: pytest.MonkeyPatch) -> list[bool]:
    """Record whether each brief wait of the dispatcher gets a message."""
    outcomes: list[bool] = []
    take = ThreadQueue.take

    def recording_take(self: ThreadQueue, timeout: Any) -> Any:
        item = take(self, timeout)
        if timeout is thread_pool._BRIEF_TIMEOUT:
            outcomes.append(item is not NOTHING)
        return item

    monkeypatch.setattr(ThreadQueue, "take", recording_take)
    return outcomes


@pytest.fixture
def patient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make every call count as short, however loaded the machine is."""
    monkeypatch.setattr(thread_pool, "_BRIEF", 60)
    monkeypatch.setattr(thread_pool, "_BRIEF_TIMEOUT", timeout_of(60))


def test_queue_delivers_every_item_in_order_despite_timeouts() -> None:
    there, back = ThreadQueue(), ThreadQueue()

    def echo() -> None:
        while (item := there.take(timeout_of(0.000001))) is not None:
            if item is not NOTHING:
                back.put(item, True)

    thread = threading.Thread(target=echo)
    thread.start()
    for number in range(0, 1000, 2):
        there.put(number)
        there.put(number + 1, True)
        assert [back.take(FOREVER), back.take(FOREVER)] == [number, number + 1]
    there.put(None)
    thread.join(30)
    assert back.take(timeout_of(0)) is NOTHING


def test_queue_allocates_no_lock_until_its_receiver_sleeps() -> None:
    queue = ThreadQueue()
    queue.put(1)
    assert (queue.take(FOREVER), queue._lock) == (1, None)


@pytest.mark.usefixtures("patient")
def test_short_calls_share_a_thread_and_do_not_suspend(program: Program, waits: list[bool]) -> None:
    source = """
def main(me):
    for _ in range(10):
        log.append((yield from in_pool(me, get_ident)))
        log.append((yield from in_thread(me, CallSite(False), get_ident)))
"""
    [thread] = set(program(IMPORTS + source, get_ident=threading.get_ident).log)
    assert thread != threading.get_ident()
    assert waits == [True] * 20


def test_call_that_blocks_after_many_short_ones_stops_no_other_process(program: Program) -> None:
    source = """
def other(me, boss):
    log.append(status(boss))
    released.set()

def main(me):
    released.set()
    for _ in range(200):
        yield from in_pool(me, released.wait, 30)
    released.clear()
    spawn(late, me)
    log.append((yield from in_pool(me, released.wait, 30)))

def late(me, boss):
    while boss.awaiting is None:
        yield from me.sleep(1)
    other(me, boss)
"""
    assert program(IMPORTS + source, released=threading.Event()).log == ["operating", True]


@pytest.mark.parametrize(("site", "rest"), [("shared", 0), ("CallSite(False)", 60)])
def test_processes_that_block_at_once_cost_one_wait(
    program: Program, waits: list[bool], monkeypatch: pytest.MonkeyPatch, site: str, rest: int
) -> None:
    monkeypatch.setattr(thread_pool, "_REST", rest)
    source = f"""
shared = CallSite(False)

def block(me, boss):
    boss.send(None)
    yield from receive(me)
    yield from in_thread(me, {site}, lambda: released.wait(30))
    boss.send(None)

def main(me):
    children = [spawn(block, me) for _ in range(20)]
    for child in children:
        yield from receive(me)
    for child in children:
        child.send(None)
    while any(child.awaiting is None for child in children):
        yield me.yield_turn()
    released.set()
    for child in children:
        yield from receive(me)
"""
    assert program(IMPORTS + source, released=threading.Event()).error == ""
    assert waits == [False]


@pytest.mark.usefixtures("patient")
def test_loop_of_short_calls_lets_timers_fire_without_preemption(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.process.scheduling.preemption.arm", lambda: None)
    monkeypatch.setattr(thread_pool, "_TURN", 0)
    source = """
def main(me):
    from meshrt.process.core.scheduler import scheduler

    scheduler.timers.start(0, lambda _timer: log.append("fired"))
    for _ in range(2):
        yield from in_pool(me, int)
    log.append("called")
"""
    assert program(IMPORTS + source).log == ["fired", "called"]


def test_killed_call_keeps_its_place_until_its_thread_returns(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(thread_offload._IoLimit, "size", 1)
    source = """
def block():
    released.wait(30)
    log.append("returned")

def start(me, function, *arguments):
    child = spawn(lambda me: in_pool(me, function, *arguments))
    while child.awaiting is None:
        yield from me.sleep(1)
    return child

def main(me):
    first = yield from start(me, block)
    second = yield from start(me, log.append, "second")
    third = yield from start(me, log.append, "third")
    for child in (second, first):
        child.exit(me, KILLED, linked=False)
    yield from me.sleep(1)
    log.append("killed")
    released.set()
    yield from in_pool(me, log.append, "last")
    log.append(limit.running)
"""
    ran = program(IMPORTS + source, released=threading.Event())
    assert ran.log == ["killed", "returned", "third", "last", 0]


def test_process_that_is_killed_as_it_gets_a_place_passes_it_on(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(thread_offload._IoLimit, "size", 1)
    source = """
def main(me):
    limit.running = 1
    child = spawn(lambda me: in_pool(me, log.append, "called"))
    while child.awaiting is None:
        yield from me.sleep(1)
    limit.release()
    child.exit(me, KILLED, linked=False)
    yield me.yield_turn()
    log.append(limit.running)
"""
    assert program(IMPORTS + source).log == [0]


def test_callback_can_call_the_pinned_thread_that_waits_for_it(program: Program) -> None:
    source = """
from meshrt.process.api import Suspending

def main(me):
    site = CallSite(True)
    inner = callback(Suspending(lambda me: in_thread(me, site, get_ident)))
    log.extend((yield from in_thread(me, site, lambda: [get_ident(), inner(), inner()])))
    log.append((yield from in_thread(me, site, get_ident)))
"""
    ran = program(IMPORTS + source, get_ident=threading.get_ident)
    assert (len(ran.log), len(set(ran.log))) == (4, 1)


def test_refused_thread_fails_a_file_call_and_delays_a_python_call(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    refusals: list[None] = []
    start = threading.Thread.start

    def refusing_start(thread: threading.Thread) -> None:
        if refusals:
            refusals.pop()
            raise RuntimeError("can't start new thread")
        start(thread)

    has_helper = threading.Event()
    thread_pool.start_soon(has_helper.set)
    assert has_helper.wait(30)
    monkeypatch.setattr(threading.Thread, "start", refusing_start)
    monkeypatch.setattr(thread_pool, "_free", [])
    monkeypatch.setattr(thread_pool, "_START_RETRY", 0)
    source = """
def main(me):
    refusals.extend([None, None])
    try:
        yield from in_pool(me, int)
    except RuntimeError as error:
        log.append((str(error), limit.running))
    log.append((yield from in_thread(me, CallSite(False), int)))
"""
    ran = program(IMPORTS + source, refusals=refusals)
    assert ran.log == [("can't start new thread", 0), 0]


def test_killed_request_closes_its_file_after_the_thread_has_returned(
    program: Program, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    (path := tmp_path / "a.txt").write_text("tea")
    blocked, files = BlockedCall(), []

    def read(file: Any, *_arguments: object) -> None:
        files.append(file)
        blocked()

    monkeypatch.setattr(static_files, "_read", read)
    source = """
from types import SimpleNamespace
from meshrt.process.core.quiescence import await_quiescence
from meshrt.web.http.request_parser import Head, Request

def main(me):
    request = Request(Head("GET", "/"), None)
    child = spawn(response.follow, SimpleNamespace(send=len, closed=False), request)
    yield from blocked.await_start(me)
    child.exit(me, KILLED, linked=False)
    while child.alive:
        yield from me.sleep(1)
    log.append(files[0].closed)
    blocked.released.set()
    yield from await_quiescence(me, child)
    log.append(files[0].closed)
"""
    response = static_files.FileResponse(str(path))
    assert program(source, response=response, blocked=blocked, files=files).log == [False, True]


@pytest.mark.usefixtures("patient")
def test_processes_that_loop_over_short_calls_share_one_turn(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Each wait takes one unit of this clock.
    clock = threading.local()
    clock.now = 0

    def perf_counter() -> int:
        clock.now = now = getattr(clock, "now", 0) + 1
        return now

    monkeypatch.setattr(thread_pool, "perf_counter", perf_counter)
    monkeypatch.setattr(thread_pool, "_TURN", 100)
    monkeypatch.setattr("meshrt.process.scheduling.preemption.arm", lambda: None)
    source = """
site = CallSite(False)

def loop(me, boss, call):
    boss.send(None)
    yield from receive(me)
    for _ in range(30):
        yield from call(me)
        log.append("call")
    boss.send(None)

def main(me):
    calls = [lambda me: in_pool(me, int), lambda me: in_thread(me, site, int)] * 10
    children = [spawn(loop, me, call) for call in calls]
    for child in children:
        yield from receive(me)
    for child in children:
        child.send(None)
    yield me.yield_turn()
    log.append("turn")
    for child in children:
        yield from receive(me)
"""
    assert program(IMPORTS + source).log.index("turn") <= 120


def test_context_variables_belong_to_their_process(program: Program) -> None:
    source = """
from meshrt.python.calls.thread import _variables

def call(me, function, pins=False):
    return in_thread(me, CallSite(pins), function)

def child(me, boss, name, pins):
    log.append((yield from call(me, user.get)))
    yield from call(me, lambda: user.set(name))
    log.append((yield from call(me, user.get, pins)))
    boss.send(None)

def main(me):
    yield from call(me, lambda: user.set("main"))
    for name, pins in ("ada", False), ("bob", True), ("cy", False):
        process = spawn(child, me, name, pins)
        yield from receive(me)
        while process.alive:
            yield me.yield_turn()
    log.append((yield from call(me, user.get)))
    log.append([*_variables] == [me])
"""
    ran = program(IMPORTS + source, user=ContextVar("user", default=""))
    assert ran.log == ["", "ada", "", "bob", "", "cy", "main", True]


def test_thread_is_not_reused_while_it_leaves_the_manager_of_a_killed_process(
    program: Program,
) -> None:
    source = """
from contextlib import contextmanager
from meshrt.process.api import Suspending
from meshrt.python.calls.threaded_context_managers import run_with_manager

@contextmanager
def manager():
    try:
        yield
    finally:
        blocked()

def body(me, _value):
    log.append("entered")
    yield from receive(me)

def main(me):
    child = spawn(run_with_manager, manager, id, Suspending(body))
    while not log:
        yield from me.sleep(1)
    child.exit(me, KILLED, linked=False)
    while child.alive:
        yield from me.sleep(1)
    yield from in_thread(me, CallSite(False), lambda: log.append(blocked.has_returned))
    blocked.released.set()
"""
    blocked = BlockedCall()
    # This only ends the test if the call waits behind `__exit__`.
    (timer := threading.Timer(10, blocked.released.set)).start()
    ran = program(IMPORTS + source, blocked=blocked)
    timer.cancel()
    assert ran.log == ["entered", False]


@pytest.mark.parametrize("function", ["_create", "_write", "_remove"])
def test_killed_upload_leaves_no_file(
    program: Program, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, function: str
) -> None:
    blocked, original = BlockedCall(), getattr(uploads, function)

    def delayed(*arguments: object) -> object:
        if not blocked.begun.is_set():
            blocked()
        return original(*arguments)

    monkeypatch.setattr(uploads, function, delayed)
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    source = """
from types import SimpleNamespace
from meshrt.process.core.quiescence import await_quiescence

pieces = [b"", b"tea"]

def piece(me):
    yield from ()
    return pieces.pop()

def main(me):
    child = spawn(upload.handle_request, SimpleNamespace(origin=SimpleNamespace(piece=piece)))
    yield from blocked.await_start(me)
    child.exit(me, KILLED, linked=False)
    while child.alive:
        yield from me.sleep(1)
    log.append(files())
    blocked.released.set()
    yield from await_quiescence(me, child)
    log.append(files())
"""
    ran = program(
        source, upload=uploads.Upload(id), blocked=blocked, files=lambda: [*tmp_path.iterdir()]
    )
    assert ran.log == [[], []]
