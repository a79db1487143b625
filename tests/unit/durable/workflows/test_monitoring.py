"""The metrics, spans and log lines of runs, and the replies to the dashboard."""

import json
from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from meshrt.durable.entities import runtime
from meshrt.durable.entities import spans as entity_spans
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules import instrument as entity_instrument
from meshrt.durable.workflows.admin.dashboard import reply_to
from meshrt.durable.workflows.definition import TailCall, define_step, define_workflow
from meshrt.durable.workflows.engine import instrument, logs
from meshrt.durable.workflows.monitoring import spans
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import Workflow
from meshrt.process.api import Process
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.collection import collect
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.runtime_metrics import WORKFLOW_RUNS
from meshrt.process.observe.tracing import services
from meshrt.process.observe.tracing.spans import CLIENT, CURRENT, FINISHED, Span, parse_context
from meshrt.std import entity
from meshrt.system import log
from meshrt.values import Err, Panic
from meshrt.values.structs.workflows import Signal
from tests.unit.durable.entities.driving import Steps, increment, result_of

pytestmark = pytest.mark.usefixtures("empty_program")

CONTEXT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
GO = Signal("go", "()")
DAY = 86_400_000


def workflow(name: str, body: Callable[..., Any], parameters: str = "()") -> Workflow:
    return define_workflow(f"Main.{name}", body, parameters, "()")


def step(name: str, body: Callable[..., Any], **options: Any) -> Callable[..., Steps]:
    return define_step(f"Main.{name}", body, "()", "()", **options)


def crash(_me: Process) -> None:
    raise Panic("broken")


@pytest.fixture
def tracing() -> Iterator[None]:
    entity_spans.install()
    spans.install()
    yield
    for listeners in entity_instrument.INSTRUMENTS, entity_spans.NAMERS, instrument.INSTRUMENTS:
        listeners.clear()


def paths(finished: list[Span]) -> Counter[str]:
    """Return the names from the root to each span. Those of client spans are left out."""
    by_id = {span.id: span for span in finished}

    def path(span: Span | None) -> list[str]:
        if span is None:
            return []
        return path(by_id.get(span.parent_id)) + [span.name] * (span.kind != CLIENT)

    return Counter(" > ".join(path(span)) for span in finished if span.kind != CLIENT)


@pytest.mark.slow
@pytest.mark.usefixtures("tracing")
def test_one_trace_spans_retries_restarts_and_children_without_replays() -> None:
    counter = EntityType("Main.Counter", lambda _me, _key: 0, key_type="Int", state_type="Int")
    add = counter.call("add", increment)

    def charge(me: Process) -> Steps:
        if (yield from add(me, 1)) == 1:
            api.retry("busy")

    def order(me: Process) -> Steps:
        yield from step("charge", charge, concurrency=1)(me)
        yield from add(me, 2)
        yield from api.sleep(me, DAY)
        yield from api.await_run(me, (yield from api.start(me, "b c", child)), DAY)

    def body(me: Process) -> Steps:
        services.install()
        CURRENT[me] = parse_context(CONTEXT)
        run = yield from api.start(me, "a", parent)
        for ms in 1000, DAY:
            yield from entity.advance(me, 0)
            yield from entity.restart(me)
            yield from entity.advance(me, ms)
        yield from api.await_run(me, run, 10_000)
        return [*FINISHED]

    parent, child = workflow("order", order), workflow("mail", lambda _me: None)
    finished = result_of(body)
    run = "Workflow.start order > workflow order"
    assert paths(finished) == {
        "Workflow.start order": 1,
        run: 1,
        f"{run} > step charge": 2,
        f"{run} > step charge > Counter.add": 2,
        f"{run} > Counter.add": 1,
        f"{run} > sleep": 1,
        f"{run} > Workflow.start mail": 1,
        f"{run} > Workflow.start mail > workflow mail": 1,
        f"{run} > await mail": 1,
    }
    assert {f"{span.trace[0]:x}" for span in finished} == {CONTEXT.split("-")[1]}
    attempts = [span for span in finished if span.name == "step charge"]
    assert [(span.attributes["mesh.workflow.attempt"], span.error) for span in attempts] == [
        (1, "busy"),
        (2, None),
    ]
    (sleep,) = (span for span in finished if span.name == "sleep")
    assert sleep.end - sleep.start >= DAY * 10**6


@pytest.mark.usefixtures("tracing")
def test_loop_of_tail_calls_continues_in_new_traces(monkeypatch: pytest.MonkeyPatch) -> None:
    def loop(me: Process, count: int) -> Steps:
        yield from step("tick", lambda _me: None)(me)
        return TailCall((count + 1,)) if count < 5 else crash(me)

    def body(me: Process) -> Steps:
        yield from api.await_run(me, (yield from api.start(me, "a", looping, 1)), 10_000)
        return [*FINISHED]

    monkeypatch.setattr(spans, "MAX_PASSES", 2)
    looping = workflow("loop", loop, "(Int)")
    finished = result_of(body)
    ticks = Counter(span.log_fields["trace_id"] for span in finished if span.name == "step tick")
    assert [*ticks.values()] == [2, 2, 1]
    successors = [span.attributes.get("mesh.workflow.next_trace_id") for span in finished]
    assert [*filter(None, successors)] == [*ticks][1:]
    assert finished[-1].name == "blocked loop" and "broken" in finished[-1].error


@pytest.mark.usefixtures("tracing")
def test_run_that_returns_an_error_is_failed_in_its_span_and_the_metrics() -> None:
    def body(me: Process) -> Steps:
        for id_, result in ("ok", 1), ("err", Err("no")):
            yield from api.await_run(me, (yield from api.start(me, id_, echo, result)), 10_000)
        (family,) = (f for f in (yield from me.trio(collect)) if f["name"] == WORKFLOW_RUNS.name)
        return [*FINISHED], {labels[1]: n for labels, n in family["series"] if labels[0] == "echo"}

    echo = workflow("echo", lambda _me, result: result)
    finished, events = result_of(body)
    assert [bool(span.error) for span in finished if span.name == "workflow echo"] == [False, True]
    assert (events["completed"], events["failed"]) == (2, 1)


@pytest.mark.slow
def test_metrics_count_runs_steps_and_mismatches(monkeypatch: pytest.MonkeyPatch) -> None:
    def scrape(me: Process) -> Steps:
        return {
            (family["name"].removeprefix("mesh_workflow_"), *labels): value
            for family in (yield from me.trio(collect))
            for labels, value in family["series"]
        }

    def body(me: Process) -> Steps:
        for number in range(6):
            yield from api.start(me, str(number), mailing)
        yield from api.start(me, "a", failing)
        run = yield from api.start(me, "a", waiting)
        yield from api.start(me, "b", waiting)
        yield from entity.advance(me, 500)
        yield from entity.restart(me)
        workflow("waiting", lambda _me: None)
        yield from api.signal(me, run, GO, None)
        yield from entity.advance(me, 0)
        series = yield from scrape(me)
        driver = runtime.current_driver()
        census = driver.censuses[-1]
        census.refresh()
        assert not census.is_running

        # The shards of another member are left to that one.
        claims = driver.host.membership.claims
        foreign = {shard: claim._replace(owner=-1) for shard, claim in claims.items()}
        with monkeypatch.context() as patch:
            patch.setattr(driver.host.membership, "claims", foreign)
            yield from me.trio(count_again, census)
        assert not any(value for _, labels, value in census.samples() if "queued" in labels)
        return series

    async def count_again(census: Any) -> None:
        while not await census._tally.count_page(runtime.sandbox().store, census._should_count):
            pass

    monkeypatch.setattr("meshrt.durable.store.queries.run_counts._PAGE_SIZE", 2)
    mailing = workflow("mailing", step("mail", lambda _me: None, rate=1))
    failing = workflow("failing", step("crash", crash, retries=0))
    waiting = workflow("waiting", lambda me: api.receive(me, GO, DAY))
    series = result_of(body)
    assert {key[1:]: n for key, n in series.items() if key[0] == "unfinished_runs" and n} == {
        ("mailing", "queued"): 5,
        ("failing", "blocked"): 1,
        ("waiting", "waiting"): 1,
        ("waiting", "blocked"): 1,
    }
    assert series["queue_age_seconds", "mailing"] == 0.5
    assert series["queue_age_seconds", "waiting"] == series["mismatches_total", "failing"] == 0
    assert series["mismatches_total", "waiting"] == 1
    assert series["steps_total", "mailing", "mail", "returned"] == 1
    assert series["steps_total", "failing", "crash", "crashed"] == 1
    assert series["step_duration_seconds", "mailing", "mail"]["counts"][-1] == 1


def test_log_names_the_run_and_limits_its_failures(
    caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    def slow(me: Process) -> Steps:
        log.write("warning", "in the step")
        titles.append(PROVIDERS.title_of(me))
        yield from me.sleep(DAY)

    def body(me: Process) -> Steps:
        for number in range(12):
            yield from api.await_run(me, (yield from api.start(me, str(number), failing)), 10_000)
        yield from api.await_run(me, (yield from api.start(me, "a\n", late)), 10_000)
        logs._failure_logs["blocked runs"].flush(float("inf"))

    monkeypatch.setenv("MESH_CRASH", "stack")
    titles: list[str] = []
    failing, late = (
        workflow("failing", step("crash", crash, retries=0)),
        workflow("late", step("slow", slow, timeout=1, retries=0)),
    )
    result_of(body)
    text = "\n".join(record.mesh_line for record in caplog.records)
    assert text.count("of failing is blocked: ") == 10
    assert "failing: 2 more blocked runs within 60 s were not logged. Run `meshc workflows" in text
    assert ">, the step `crash` in the run `0` of failing\n" in text
    assert 'in the step workflow=late workflow_run="a\\n" workflow_step=slow' in text
    assert "the step `slow` in the run `a\\n` of late was stopped after its timeout of 1 ms" in text
    assert titles == ["the step `slow` in the run `a\n` of late"]


def test_dashboard_gets_pages_and_values_only_if_they_are_allowed() -> None:
    def order(me: Process, _card: str) -> Steps:
        yield from api.start(me, "x y", child)
        api.on_failure(Suspending(step("refund", lambda _me: "secret")))
        return Err("secret")

    def body(me: Process) -> Steps:
        def ask(subject: str, limit: int, **fields: str) -> Steps:
            store = runtime.sandbox().store
            return me.trio(reply_to, store, subject, json.dumps(fields), limit)

        for id_ in "ab":
            yield from api.await_run(me, (yield from api.start(me, id_, parent, "secret")), 10_000)
        first = yield from ask("runs", 1, workflow="Main.order")
        second = yield from ask("runs", 1, workflow="Main.order", after=first["next"])
        assert [page["runs"][0]["id"] for page in (first, second)] == ["b", "a"]
        assert second["next"] is None
        assert (yield from ask("run", 1, workflow="Main.order", id="c")) == {"run": None}
        with pytest.raises(ValueError, match="invalid cursor"):
            yield from ask("runs", 1, after="zz")
        with pytest.raises(ValueError, match="the status must be"):
            yield from ask("runs", 1, status="' OR 1")
        hidden = yield from ask("run", 1, workflow="Main.order", id="a", first="1")
        revealed = yield from ask("run", 1, workflow="Main.order", id="a", values="show")
        return hidden["run"], revealed["run"]

    parent, child = workflow("order", order, "(String)"), workflow("mail", lambda _me: None)
    hidden, revealed = result_of(body)
    assert (hidden["arguments"], hidden["result"]) == ("(String)", "Err(…)")
    assert [entry["target"] for entry in hidden["entries"]] == [
        {"workflow": "Main.mail", "id": "x y"}
    ]
    assert (revealed["arguments"], revealed["result"]) == ('("secret")', 'Err("secret")')
    assert [(entry["number"], entry["value"]) for entry in revealed["entries"]] == [(2, '"secret"')]
    assert revealed["first_compensation"] == 2
