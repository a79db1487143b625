"""Crash reports and mailbox size warnings (`MESH_MAILBOX_WARN`)."""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.process.observe import crash_context
from meshrt.process.observe.collection import collect
from meshrt.system.crash import history as crash_history
from meshrt.system.crash.report import recent_reports, report
from tests.support.log_lines import without_times

Program = Callable[..., Any]


@pytest.fixture
def full(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_CRASH", "full")


def test_short_report_is_one_line(program: Program) -> None:
    ran = program("def main(me):\n    1 // 0")
    assert ran.error == "Mesh panic at program.mpl:2: division by zero\n"


def test_mode_that_became_invalid_after_the_start_still_reports_the_crash(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_CRASH", "ful")
    ran = program("def main(me):\n    1 // 0")
    assert ran.error.startswith("Mesh panic at program.mpl:2: division by zero\n  process: ")


def test_full_report_has_a_stack_trace(program: Program, full: None) -> None:
    ran = program("""
def half(n):
    return 1 // n

def work(me, n):
    yield
    return [half(n) for _ in (1,)]

def main(me):
    f = lambda me: work(me, 0)
    yield me.yield_turn()
    yield from select(me, lambda message: True, 0)
    half(1)
    raise_it = lambda: half(0)
    raise_it()
""")
    assert ran.error.splitlines() == [
        "Mesh panic at program.mpl:3: division by zero",
        "  process: <0.1>, main",
        "  in half at program.mpl:3",
        "  in closure at program.mpl:14",
        "  in main at program.mpl:15",
    ]


def test_comprehension_has_no_frame_of_its_own(program: Program, full: None) -> None:
    ran = program("""
def half(n):
    return 1 // n

def each(xs):
    return [
        half(x)
        for x in xs
    ]

def main(me):
    each([1, 0])
""")
    assert ran.error.splitlines() == [
        "Mesh panic at program.mpl:3: division by zero",
        "  process: <0.1>, main",
        "  in half at program.mpl:3",
        "  in each at program.mpl:7",
        "  in main at program.mpl:12",
    ]


def test_deep_stack_trace_is_truncated(program: Program, full: None) -> None:
    ran = program("""
def down(n):
    return 1 // n if n == 0 else down(n - 1)

def main(me):
    down(1000)
""")
    lines = ran.error.splitlines()
    assert len(lines) == 2 + 20 + 1 + 5
    assert lines[22] == "  … 977 more"
    assert lines[-1] == "  in main at program.mpl:6"


CRASHES = """
def fails(me):
    1 // 0

def crash(me, count):
    for _ in range(count):
        me.watch(spawn(fails))
        yield from receive(me)
"""


def test_rate_limit_writes_ten_reports_and_a_count(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(crash_history, "_WINDOW", 3600.0)
    main = "def main(me):\n    yield from crash(me, 5000)\n    log.extend(recent())"
    ran = program(CRASHES + main, recent=recent_reports)
    assert ran.error.splitlines() == [
        *["Mesh panic at program.mpl:3: division by zero"] * 10,
        "… and 4,990 more crashes at program.mpl:3",
    ]
    assert [each["count"] for each in ran.log] == [1] * 9 + [4991]
    assert "  in fails at program.mpl:3" in ran.log[0]["text"]
    assert recent_reports() == []


@pytest.mark.slow
def test_crash_counter_includes_suppressed_reports(program: Program) -> None:
    main = "def main(me):\n    yield from crash(me, 5000)\n    log.extend((yield from me.trio(f)))"
    ran = program(CRASHES + main, f=collect)
    (crashes,) = [family for family in ran.log if family["name"] == "mesh_crashes_total"]
    assert [count for _, count in crashes["series"] if count] == [5000]


def test_rate_limit_restarts_after_its_window_and_history_keeps_100_reports() -> None:
    summaries: list[tuple[str, int]] = []
    timers: list[Callable[[], None]] = []
    history = crash_history.CrashHistory(lambda *summary: summaries.append(summary))
    history.call_later = lambda _seconds, action: timers.append(action)
    for window in range(11):
        for _ in range(12):
            if history.admit("a:1"):
                history.add("a:1", {"count": 1, "window": window})
        timers.pop()()
    assert summaries == [("a:1", 2)] * 11
    assert (len(history.reports), history.reports[0]["window"]) == (100, 1)


@pytest.mark.parametrize("before", [0, 2])
def test_report_shows_the_request_of_a_handler_run_inline(
    program: Program, full: None, before: int
) -> None:
    ran = program(f"""
from meshrt.process.behaviours.service import Service

def on_share(me, cash, n):
    return cash, cash // n

def on_put(me, cash, new):
    return new

Till = Service("Main.Till")
share = Till.call("share", on_share, inline=True)
put = Till.cast("put", on_put, inline=True)

def main(me):
    pid = Till.start(7)
    for _ in range({before}):
        put(pid, 9)
    yield from settle(me)
    try:
        yield from share(me, pid, 0)
    except Panic:
        pass
""")
    assert "  message: Till.share(0), from <0.1>" in ran.error.splitlines()


@pytest.mark.parametrize(
    ("state", "shown"),
    [
        ("List.adopt([Counted()] * 1_000_000)", "[" + "x, " * 333 + "…"),
        ("Map(dict.fromkeys(range(100_000), Counted()))", "%{0 => x, 1 => x, "),
        ("'a' * 1_000_000", '"' + "a" * 999 + "…"),
        ("""('a"b', 1.0, b'abc')""", r'("a\"b", 1.0, Bytes(616263))'),
        ("(1, Broken())", "(cannot be displayed)"),
    ],
    ids=["list", "map", "string", "scalars", "panic"],
)
def test_state_is_cut_while_it_is_written_and_cannot_fail_the_report(
    program: Program, full: None, state: str, shown: str
) -> None:
    ran = program(f"""
from meshrt.process.behaviours.service import Service
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map

class Counted:
    def mesh_display(self):
        log.append("displayed")
        return "x"

class Broken:
    def mesh_display(self):
        raise Panic("no text")

Store = Service("Main.Store")
fail = Store.cast("fail", lambda me, state: 1 // 0)

def main(me):
    pid = Store.start({state})
    me.watch(pid)
    fail(pid)
    log.append((yield from receive(me))[3])
""")
    assert (ran.status, ran.log[-1]) == (0, "division by zero")
    assert len(ran.log) < 400
    assert ran.error.splitlines()[-1].startswith(f"  state: {shown}")


def test_internal_error_shows_the_python_traceback(program: Program, full: None) -> None:
    ran = program("import json\ndef main(me):\n    json.loads('{')")
    assert "Traceback" in ran.error and "JSONDecodeError" in ran.error


def test_large_mailbox_is_reported_once(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_MAILBOX_WARN", "10")
    ran = program("""
def slow(me):
    yield from me.sleep(3_600_000)

def quick(me):
    while True:
        yield from receive(me)

def main(me):
    pid = spawn(slow)
    other = spawn(quick)
    yield from settle(me)
    for n in range(30):
        pid.send(n)
        other.send(n)
        yield me.yield_turn()
    end_sleep(pid)
    yield from settle(me)
    pid.send("after its end")
""")
    assert (
        without_times(ran.error)
        == "[warning] <0.2> in slow at program.mpl:3 has 10 messages waiting\n"
    )


def test_empty_mailbox_threshold_disables_the_warning(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_MAILBOX_WARN", "")
    ran = program("def main(me):\n    for n in range(100): me.send(n)")
    assert (ran.status, ran.error) == (0, "")


def test_instrumentation_is_removed_after_the_run(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    from meshrt.process.api import Process

    send = Process.send
    monkeypatch.setenv("MESH_MAILBOX_WARN", "5")
    program("def main(me):\n    pass")
    assert Process.send is send


@pytest.mark.parametrize("inspecting", ["pauses()", "forever(None)"])
@pytest.mark.parametrize("reporter", ["raise", "report_in_runtime(failure)"])
def test_display_that_never_returns_does_not_block_the_report(
    program: Program, full: None, monkeypatch: pytest.MonkeyPatch, inspecting: str, reporter: str
) -> None:
    monkeypatch.setattr(crash_context, "_PREVIEW_TICKS", 2)
    ran = program(
        f"""
def pause(me):
    yield from me.sleep(3_600_000)

pauses = Suspending(pause)

class Odd:
    def mesh_display(self):
        {inspecting}

__mesh_receives__ = ((14, 14, "message"),)

def fails(me):
    message = yield from receive(me)
    try:
        raise Panic("it fails")
    except Panic as failure:
        {reporter}

def spins(me):
    forever(None)

def main(me):
    pid = spawn(fails)
    me.watch(pid)
    pid.send(Odd())
    yield from receive(me)
    # The sleep returns only if preemption still works.
    spinner = spawn(spins)
    yield from me.sleep(1)
    Process_.exit_process(spinner, "kill")
""",
        # Like the HTTP server, this caller cannot be preempted.
        report_in_runtime=lambda failure: report(failure),
    )
    assert ran.status == 0
    assert ran.error.splitlines() == [
        "Mesh panic at program.mpl:16: it fails",
        "  process: <0.2>, fails",
        "  in fails at program.mpl:16",
        "  message: (cannot be displayed)",
    ]
