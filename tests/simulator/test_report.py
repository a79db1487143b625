"""Tests of the failure report. `MESH_UPDATE=1` regenerates the snapshots in `reports`."""

import os
import subprocess
from pathlib import Path

import pytest

from meshc.cli.options.test import add_options
from meshc.cli.parser import Parser
from meshrt.sim.coverage import Coverage
from meshrt.sim.report import diagram, rendering
from meshrt.sim.report.explanation import explain
from meshrt.sim.report.regression import trials
from meshrt.sim.report.selection import Row
from meshrt.sim.results import Event, Failure, Fault, Result
from meshrt.system.terminal import cell_width
from tests.support.hostile_text import HOSTILE, assert_harmless

REPORTS = Path(__file__).parent / "reports"


def message(time: float, source: str, target: str, text: str) -> Event:
    return Event(time, target.split()[0], "message", text, source, target)


def failed(trace: list[Event], text: str, faults: list[Fault] | None = None) -> Result:
    time = trace[-1].time if trace else 0.0
    failure = Failure("always", text, text, ("a.test.mpl", 9), time)
    return Result(
        failure, trace, faults or [], 10 if faults else 0, {}, time, 0, {}, chaos_calls=(180000,)
    )


def described(result: Result, width: int = 80, ascii_only: bool = False) -> str:
    replay = rendering.replay_command("a.test.mpl", "one leader", "--sim-seed", "9:4")
    files = ["target/sim/a-9.txt", "target/sim/a-9.mmd"]
    options = {"width": width, "ascii_only": ascii_only}
    options["regression"] = trials(result, 100)[0] if result.faults else None
    return rendering.describe(result, seed=9, passed=9, replay=replay, files=files, **options)


def rows(result: Result) -> list[Row]:
    assert result.failure is not None
    return diagram.rows_of(result.trace, result.failure)


def drawn(trace: list[Event], kind: str = "always", *keys: str) -> str:
    failure = Failure(kind, "", "", None, trace[-1].time, keys)
    return "\n".join(diagram.draw(diagram.rows_of(trace, failure), 200))


def traffic(start: int, end: int) -> list[Event]:
    """Return routine events of two machines, one for each second."""
    return [
        Event(n, "ab"[n % 2], "commit", f"commits Order({n}).pay()", subject=f"Order({n})")
        for n in range(start, end)
    ]


def two_leaders() -> Result:
    trace = [Event(0, name, "start", "started") for name in ("test", "a", "b", "c")]
    trace.append(Event(1, "a", "note", "role = leader", "role"))
    for second in range(2, 154):
        if second == 95:
            trace.append(Event(94.1, "", "fault", "partition c"))
        for name in "bc" if second < 95 else "b":
            trace.append(message(second, name, "a <0.2>", f"(:ping, {second})"))
            trace.append(message(second, "a <0.2>", "a <0.3>", ":local"))
            trace.append(message(second + 0.01, "a", f"{name} <0.2>", f"{second}"))
    trace.append(Event(154, "c", "peer", "lost a: no data has arrived for 60 seconds"))
    trace.append(Event(154, "c", "output", "mesh node: a@a:4370 left: the connection was lost"))
    trace.append(Event(154.172, "c", "note", "role = leader", "role"))
    faults = [Fault(4, 0, "partition", (("c",),), "c", 89100, 90900)]
    return failed(trace, 'invariant "at most one leader" violated', faults)


def lost_update() -> Result:
    counter, one, other = "test <0.2>", "test <0.3>", "test <0.4>"
    sent = [(one, counter, "Get()"), (counter, one, "0"), (other, counter, "Get()")]
    sent += [(counter, other, "0"), (one, counter, "Set(1)"), (other, counter, "Set(1)")]
    sent += [(one, one, ":done")]
    trace = [message(at / 1000, *row) for at, row in enumerate(sent)]
    return failed(trace, "assert_eq failed\n  left:  1\n  right: 2")


def ring(machines: int, text: str = "token") -> Result:
    names = [f"node{number}" for number in range(machines)]
    trace = [Event(0, name, "start", "started") for name in names]
    trace.append(Event(0.5, "", "fault", text))
    trace += [message(1, names[at - 1], name, text) for at, name in enumerate(names)]
    trace += [Event(2, name, "output", text) for name in (names[0], names[-1])]
    return failed(trace, "deadlock")


def long_run() -> Result:
    trace = [Event(0, name, "note", "role = follower", "role") for name in "ab"]
    for second, letter in enumerate("abcdefghijklmnopqrstuvwxyz" * 2):
        if second == 9:
            trace.append(Event(second, "", "fault", "pause b"))
        trace.append(message(second, "a", "b", letter))
    return failed(trace, "deadlock")


MARKUP = '<b>"x"</b>; #35; %% $$a$$ `c` wrap: end %%{init: {}}%% 漢字 e\u0301'
SNAPSHOTS = {
    "two_leaders.txt": lambda: described(two_leaders()) + "\n",
    "two_leaders.mmd": lambda: diagram.mermaid(rows(two_leaders())),
    "lost_update.txt": lambda: described(lost_update(), ascii_only=True) + "\n",
    "lost_update.trace.txt": lambda: rendering.trace_text(lost_update().trace),
    "many_machines.txt": lambda: described(ring(8)) + "\n",
    "long_run.txt": lambda: described(long_run()) + "\n",
    "markup.txt": lambda: described(ring(3, MARKUP)) + "\n",
    "markup.mmd": lambda: diagram.mermaid(rows(ring(2, MARKUP + HOSTILE))),
}


@pytest.mark.parametrize("name", SNAPSHOTS)
def test_report_matches_its_snapshot(name: str) -> None:
    text = SNAPSHOTS[name]()
    if os.environ.get("MESH_UPDATE"):
        (REPORTS / name).write_text(text, encoding="utf-8")
    assert text == (REPORTS / name).read_text(encoding="utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("text", ["", "x" * 9000, "漢" * 99, "a漢 e\u0301" * 40], ids=len)
@pytest.mark.parametrize("machines", [2, 3, 6, 40])
def test_diagram_fits_the_terminal(machines: int, text: str) -> None:
    selected = rows(ring(machines, text))
    for width in (40, 41, 79, 80, 200):
        for line in diagram.draw(selected, width):
            assert sum(map(cell_width, line)) <= width, line
        for line in diagram.draw(selected, width, ascii_only=True):
            assert line.isascii() and len(line) <= width, line


def test_text_of_the_program_cannot_control_the_terminal() -> None:
    result = ring(2, HOSTILE)
    assert_harmless(described(result, 200))
    assert_harmless(diagram.mermaid(rows(result)))
    assert_harmless(rendering.trace_text(result.trace))
    assert "\x1b" not in described(failed([], HOSTILE))


def test_passwords_in_urls_are_hidden() -> None:
    result = ring(2, "postgres://ann:secret@db")
    texts = [
        described(result, 200),
        diagram.mermaid(rows(result)),
        rendering.trace_text(result.trace),
    ]
    assert "postgres" in texts[0] and "secret" not in "".join(texts)


def test_diagram_of_a_run_with_many_faults_and_notes_is_short() -> None:
    trace = []
    for second in range(500):
        trace.append(Event(second, "", "fault", "crash a"))
        trace.append(Event(second, "ab"[second % 2], "note", "x", f"key {second}"))
    assert len(drawn(trace).splitlines()) < 50


def test_processes_of_the_test_are_not_mistaken_for_those_of_the_only_machine() -> None:
    trace = [message(0, f"{name} <0.1>", f"{name} <0.2>", f"on {name}") for name in ("test", "a")]
    heading, on_test, on_a = drawn(trace).splitlines()
    assert heading.split() == ["time", "test", "<0.1>", "<0.2>"]
    assert on_test.endswith("test: <0.1> -> <0.2>: on test") and on_a.endswith(
        "<0.1> -> <0.2>: on a"
    )


def test_diagram_shows_each_panic_once() -> None:
    log = ["Mesh panic at a.mpl:1: boom", "  process: <0.2>, f", "  in f at a.mpl:1"]
    trace = [*(Event(1, "b", "output", line) for line in log), Event(1, "b", "panic", "boom")]
    assert drawn(trace).splitlines()[1:] == ["1.000  ✗  b: panic: boom"]


def test_diagram_follows_interrupted_work_to_its_second_execution() -> None:
    trace = [*traffic(100, 200), Event(200, "", "fault", "crash a")]
    trace += [Event(200, "a", "lost", "never committed", subject="Till()"), *traffic(201, 300)]
    trace += [Event(300, "b", "commit", "commits Order(x).pay()", subject="Till()")]
    text = drawn([*trace, *traffic(301, 400)])
    assert "Order(x)" in text and "Order(250)" not in text


def failures(start: int, count: int) -> list[Event]:
    """Return different failures, which compete for the rows of a diagram."""
    return [Event(start + n, "a", "failure", "x" * n + " failed" * 40) for n in range(count)]


def test_diagram_shows_the_operation_that_a_fault_has_interrupted() -> None:
    trace = [*traffic(100, 200), Event(200, "c", "sql", "UPDATE jobs" + " of any kind" * 20)]
    trace += [Event(200, "", "fault", "outage a, b"), *failures(201, 30)]
    assert "UPDATE jobs" in drawn([*trace, *traffic(301, 400)])


def test_diagram_shows_the_last_writes_of_the_entity_that_the_check_has_read() -> None:
    writes = [
        Event(200, "a", "commit", f"commits Plan().set({v})", subject="Plan()") for v in "xyz"
    ]
    trace = [*traffic(100, 200), *writes, *failures(201, 30), *traffic(301, 400)]
    text = drawn([*trace, Event(400, "b", "commit", "reads Plan().get()", subject="Plan()")])
    assert all(write.text in text for write in writes)


def test_diagram_shows_both_occurrences_of_a_repeated_note_and_what_preceded_them() -> None:
    trace = []
    for number, event in enumerate(traffic(100, 400)):
        trace += [
            event,
            Event(event.time, event.machine, "note", f"invoice = n{number}", "invoice"),
        ]
    trace[501] = trace[501]._replace(text="invoice = n50")
    text = drawn(trace, "assertion", "invoice")
    assert text.count("invoice = n50\n") == 2 and "Order(150)" in text and "Order(350)" in text


def test_diagram_shows_what_followed_the_last_occurrence_of_an_awaited_note() -> None:
    polls = [Event(second, "a", "note", "polled = yes", "polled") for second in range(50)]
    text = drawn([*polls, *traffic(50, 400)], "eventually", "polled")
    assert "49.000" in text and "Order(50)" in text and "Order(200)" not in text


def test_diagram_counts_the_losses_that_it_leaves_out() -> None:
    losses = [Event(n, "a", "lost", f"{n} is lost", "a", "b") for n in range(200)]
    text = drawn([*losses, *traffic(200, 300)])
    assert "0 is lost (the first of 200 like this, until 199.000)" in text
    assert text.count("is lost") < 5


def test_diagram_shows_only_the_sends_that_are_slow_or_never_arrive() -> None:
    trace = [
        Event(0, "a", "send", text, "a", "b", start=index, is_detail=True)
        for index, text in enumerate(["prompt", "slow", "held"])
    ]
    trace += [
        Event(time, "b", "arrival", "", start=at, is_detail=True) for at, time in ((0, 0), (1, 9))
    ]
    texts = [line.partition("a -> b: ")[2] for line in drawn(trace).splitlines()[1:]]
    assert texts == ["sends slow (arrives only at 9.000)", "sends held (never arrives)"]


def test_diagram_compares_interrupted_work_with_its_next_undisturbed_occurrence() -> None:
    trace = [
        *traffic(0, 100),
        Event(100, "a", "file", "appends"),
        Event(100, "", "fault", "crash a"),
    ]
    trace += traffic(101, 200)
    for time in range(200, 210):
        trace += [Event(time, "b", "file", "appends"), Event(time, "b", "output", f"{time} is out")]
    assert "200 is out" in drawn([*trace, *traffic(210, 300)])


def test_report_quotes_the_whole_check_and_the_statement_after_an_interrupted_one() -> None:
    code = ["  check(fn ->", "    holds()", "  end)", "  Timer.sleep(9)", "  save()", "end"]
    failure = Failure("always", "", "", ("a.mpl", 1), 0)
    trace = [Event(0, "a", "lost", "died", position=("a.mpl", 4))]
    *_, excerpts = explain(trace, failure, lambda position: code[position[1] - 1], 80, False)
    assert excerpts == [
        "a.mpl:1: check(fn ->",
        "a.mpl:2:   holds()",
        "a.mpl:4: Timer.sleep(9)",
        "a.mpl:5: save()",
    ]


def test_long_text_keeps_its_end() -> None:
    assert drawn([Event(0, "a", "failure", "long " * 99 + "the error")]).endswith("the error")


@pytest.mark.slow
@pytest.mark.parametrize("name", ['it\'s $HOME `id` "x" *!', "-1 is odd", "-k", "a\nlong\x1b", ""])
def test_replay_command_survives_the_shell_and_selects_the_test(name: str) -> None:
    command = rendering.replay_command("-my tests/a.test.mpl", name)
    assert command.isprintable()
    script = f"meshc() {{ shift; printf '%s\\n' \"$@\"; }}; {command}"
    words = subprocess.check_output(["sh", "-c", script], text=True).splitlines()
    parser = Parser()
    add_options(parser)
    options = parser.parse_args(words)
    assert options.path == "./-my tests/a.test.mpl"
    assert options.only == (name if name.isprintable() else "long")


def test_diagram_shows_the_requests_that_led_to_a_repeated_note() -> None:
    trace = []
    for start in (100, 300):
        trace += [*traffic(start - 100, start), message(start, "a", "bank", f"POST key-{start}")]
        trace += [Event(start, "bank", "output", word) for word in "abcdefghij"]
        trace.append(Event(start, "bank", "note", "charged = ada", "charged"))
    assert "POST key-100" in drawn(trace, "always", "charged")


def test_report_has_the_whole_reason_of_a_blocked_run() -> None:
    reason = " ".join(f"word{number}" for number in range(99))
    coverage = Coverage(blocked_runs={(9, "order(1)"): reason})
    assert reason in " ".join(described(failed([], "late")._replace(coverage=coverage)).split())


def key_event(time: float, kind: str, key: str, text: str) -> Event:
    route = ("a", "b") if kind == "key" else ("", "")
    return Event(time, "b", kind, text, *route, subject=key)


def test_report_shows_the_moves_and_publications_of_the_key_behind_the_checked_notes() -> None:
    trace = []
    for second in range(200):
        for name in ("red", "blue", "green"):
            key, group = f'Room("{name}")', f'in the group "{name}"'
            trace.append(key_event(second, "publication", key, f"publishes Tick({second}) {group}"))
            if second in (20, 70, 120, 170) and (name != "red" or second == 70):
                trace.append(key_event(second, "key", key, f"{key} moves"))
    trace.append(message(200, "b", "a <0.4>", 'Done in the group "red"'))
    trace.append(Event(200, "a", "note", "seen = all", "seen"))
    trace += traffic(201, 300)
    text = drawn(trace, "assertion", "seen")
    assert 'Room("red") moves' in text
    assert 'Tick(70) in the group "red"' in text
    assert 'Tick(71) in the group "red"' in text


def test_report_omits_polls_and_their_effects_but_not_an_equal_request_of_the_program() -> None:
    request = 'Room("red").points()'
    trace = [
        Event(1, "a", "send", request, "a", "b", start=0, is_detail=True, is_poll=True),
        message(1, "a", 'b Room("red")', request),
        message(1, "b", "a", "reply 2"),
        Event(1, "a", "on", "Sim.on returns 2", is_poll=True),
        message(1.1, "a", 'b Room("red")', request),
    ]
    assert [row.event for row in rows(failed(trace, "wrong"))] == trace[-1:]
