"""The bytes of states and requests, and the fields that a later release appends to them."""

import tomllib
from dataclasses import replace
from pathlib import Path
from typing import Any, get_args
from unittest.mock import Mock

import pytest

from meshrt.cluster.terms.stored import UnreadableState, decode_term, encode_term
from meshrt.durable.entities import runtime
from meshrt.durable.workflows import client
from meshrt.durable.workflows.rules import commands, limits, requests, schedule, streams
from meshrt.durable.workflows.rules.backlog import Waiter
from meshrt.durable.workflows.rules.journal import Entry, Operation
from meshrt.durable.workflows.rules.lifecycle import Lifecycle
from meshrt.durable.workflows.rules.limits import LimiterState
from meshrt.durable.workflows.rules.positional import Positional, decode_part, encode_part
from meshrt.durable.workflows.rules.record import (
    Address,
    Children,
    Failures,
    Fence,
    Limit,
    PageRange,
    Parent,
    Permit,
    Permits,
    Record,
    Result,
    Saga,
    SignalCount,
    Signals,
    Start,
    StreamCount,
    Streams,
    Watchers,
)
from meshrt.durable.workflows.rules.schedule import Gap, Schedule
from meshrt.values import Ok, Some
from tests.unit.durable.workflows.program import HOUR, Program, receive

GOLDEN = {
    name: bytes.fromhex(text)
    for name, text in tomllib.loads(Path(__file__).with_name("formats.toml").read_text()).items()
}
LATER = "later"

# Keywords make a change in the order of the fields visible.
RUN = Address(type="type", id="id")
PARENT = Parent(type="type", id="parent", uid="uid", base=1)
STEP = Operation(kind="step", name="pay", types="()", digest=b"d")
WAITER = Waiter(priority=1, since=2, ticket=4, key=b"sid", type="type", group=3)
LIMIT = Limit("pay", concurrency=1, rate=2, period=3, is_total=True)
START = Start(parameters="(Int)", result_type="Bool", digest=b"d", time=1)
NEW_RECORD = Record(uid="u", start=START, trace="t")
FAILURES = Failures(
    error="e",
    failed=1,
    crashes=2,
    excused=3,
    traceback="t",
    lost=(4,),
    outages=(5,),
    isolated_position=6,
    refused=(7,),
)
RECORD = replace(
    NEW_RECORD,
    start=replace(START, priority=2, tag_count=3, parent=PARENT, starter=PARENT._replace(base=2)),
    state="running",
    since=2,
    sequence=3,
    fence=Fence(member=3, node="n", attempt=4),
    base=5,
    position=6,
    input=b"i",
    version="v",
    path=9,
    operation=STEP,
    reached=7,
    due=8,
    is_protected=True,
    failures=FAILURES,
    permits=Permits(limits=(LIMIT,), held=(Permit("pay", number=1, hosts=(3,)),), role="gpu"),
    saga=Saga(has_compensations=True, is_committed=False, cancellation=1, first_compensation=14),
    signals=Signals(arrived=12, unread=(SignalCount(name="go", unread=2),), omitted=1, late=3),
    streams=Streams(counts=(StreamCount("out", "Int", 1, from_body=2, from_step=3),), batches=4),
    children=Children(may_exist=True, awaited=RUN),
    watchers=Watchers(runs=(RUN,), pages=PageRange(start=15, stop=16), has_parent=True),
)
OPTIONAL_PARTS = ["failures", "permits", "saga", "signals", "streams", "children", "watchers"]
VALUES = {
    "new record": NEW_RECORD,
    "record": RECORD,
    "finished record": replace(
        NEW_RECORD, state="completed", result=Result(data=b"r", is_failed=True, expiry=2)
    ),
    "new limiter": LimiterState(),
    "limiter": LimiterState(
        limit=LIMIT,
        holders=(limits.Holders("type", first=1, held=2, unused=3),),
        buckets=(limits.Bucket(expiry=4, starts=5),),
        missing=(limits.MissingPermit(number=6, expiry=7),),
        front=(WAITER,),
        cursor=WAITER.rank,
        is_reading=True,
        timer=8,
        number=9,
    ),
    "schedule": Schedule(
        covered=2 * HOUR, cron="0 * * * *", zone="UTC", gaps=(Gap(start=0, end=2 * HOUR),)
    ),
    "reply": commands.AdvanceReply(
        verdict="proceed", reached=1, trace="t", failures=FAILURES, is_stopping_children=True
    ),
}
PROGRESS = commands.Progress(
    member=1,
    attempt=2,
    position=3,
    entries=(b"e",),
    signal=commands.ReceivedSignal(name="go", position=4),
    request=commands.AnsweredRequest(type="type", key=b"k", id=b"i"),
    has_compensations=True,
)
MESSAGES = [
    requests.StartRun(parameters="(Int)", result_type="Bool", arguments=b"a", parent=PARENT),
    requests.SignalRun(name="go", data=b"v"),
    requests.CancelRun(is_forced=True, parent_uid="uid"),
    requests.ResumeRun(),
    requests.ReadStatus(),
    requests.ReadResult(),
    requests.AwaitResult(),
    requests.Claim(member=1, node="n", attempt=2),
    requests.Lose(member=1, is_alone=True),
    requests.AwaitCancellation(),
    requests.Wake(),
    requests.Dismiss("t"),
    requests.Grant(Permit("pay", number=1, hosts=(2,))),
    requests.CheckPermit("pay", number=1),
    requests.Subscribe(RUN),
    requests.Notify(),
    requests.NotifyPage(1),
    requests.CheckExpiry(),
    requests.Disown(uid="uid", base=1, child=RUN, child_uid="c"),
    requests.Expire("uid"),
    requests.ForgetCrashes(),
    requests.NoteOutage(member=1),
    requests.Excuse(member=1, cause="e"),
    requests.ReportWait(member=1, attempt=2, position=3, is_waiting=True),
    requests.Revisit(version="v"),
    limits.Enqueue(WAITER, LIMIT),
    limits.UsePermit("type", number=1, limit=LIMIT),
    limits.ReturnPermit("type", number=1, is_used=True),
    limits.Audit(WAITER, number=1, since=2),
    limits.NoteMissing(1),
    limits.ReadPage(),
    commands.Emit(1, 2, 3, (commands.Chunk("out", "Int", 4, b"v", 5, True),)),
    streams.ReadStream(text="out", after=1),
    streams.AwaitStream(text="out", after=1),
    limits.Tick(),
    schedule.Fire(parameters="(Int)", result_type="Bool", cron="c", zone="UTC", age=1),
    commands.Begin(operation=STEP, limits=(LIMIT,), role="gpu", is_interruptible=True),
    commands.Wait(operation=STEP, ms=1, target=RUN),
    commands.Retry(error="e", ms=1),
    commands.Postpone(error="e", ms=1),
    commands.Release(),
    commands.Note("e"),
    commands.CancelChildren((RUN,)),
    commands.AwaitChild(RUN),
    commands.Retract("e"),
    commands.Fail("e"),
    commands.Refuse("e"),
    commands.Restart(b"a"),
    commands.Finish(None),
]


def name_of(message: Positional) -> str:
    module = type(message).__module__.rpartition(".")[2]
    is_for_run = isinstance(message, commands.Emit | streams.ReadStream)
    return f"{'requests' if is_for_run else module} {message.TAG}"


def with_later_field(value: Positional) -> Any:
    return Positional.to_term(replace(value, unknown_fields=(LATER,)))


def later(value: Any) -> Any:
    """Return the term of a later release, which has appended a field to each class."""
    if isinstance(value, commands.Advance):
        return later(value.progress), value.command.TAG, later(value.command), LATER
    if isinstance(value, Schedule):
        return value.covered, value.cron, value.zone, *later(value.gaps), LATER
    if isinstance(value, Positional):
        pairs = zip(value._NAMES, with_later_field(value), strict=False)
        return *(term and later(getattr(value, name)) for name, term in pairs), LATER
    if type(value) is tuple:
        return tuple(map(later, value))
    return (*value, LATER) if isinstance(value, tuple) else value


@pytest.mark.parametrize("name", VALUES)
def test_value_keeps_its_bytes(name: str) -> None:
    assert encode_term(VALUES[name].to_term()) == GOLDEN[name]


@pytest.mark.parametrize("name", VALUES)
def test_stored_bytes_stay_readable(name: str) -> None:
    value = VALUES[name]
    assert value.from_term(decode_term(GOLDEN[name])) == value


@pytest.mark.parametrize("name", VALUES)
def test_later_fields_are_written_back_and_do_not_affect_equality(name: str) -> None:
    value = VALUES[name]
    decoded = value.from_term(later(value))
    assert decoded == value
    assert replace(decoded).to_term() == later(value)


@pytest.mark.parametrize("message", MESSAGES, ids=name_of)
def test_request_keeps_its_bytes_and_may_have_later_fields(message: Any) -> None:
    is_command = isinstance(message, commands.Command)
    request = commands.Advance(PROGRESS, message) if is_command else message
    data = GOLDEN[name_of(message)]
    assert client.message_to(RUN, request).arguments == data
    assert request.from_term(*decode_term(data)) == request
    assert request.from_term(later(request)) == request


def test_each_request_and_command_has_golden_bytes(program: Program) -> None:
    run = program.run(int)
    names = {f"commands {cls.TAG}" for cls in get_args(commands.Command)}
    for module, type_ in (("requests", run.address.type), ("limits", limits.TYPE)):
        names |= {f"{module} {tag}" for tag in runtime.TYPES[type_].handlers}
    assert names - set(map(name_of, MESSAGES)) == {"requests advance"}


def test_entry_keeps_its_bytes_and_may_have_later_fields() -> None:
    entry = Entry(STEP, outcome="failed", data=b"v", started=1, finished=2, attempts=3, error="e")
    assert entry.encode() == GOLDEN["entry"]
    fields = decode_term(GOLDEN["entry"])
    assert Entry.decode(encode_term((*fields, "", LATER))) == entry
    with pytest.raises(UnreadableState):
        Entry.decode(encode_term(fields[:-1]))


def test_appended_fields_with_their_defaults_do_not_change_the_term() -> None:
    class Extended(Positional, required=1):
        name: str = ""
        priority: int = 5
        tag: str = ""

    for term in [("",), ("a", 0), ("a", 5, "t"), ("a", 5, "", LATER)]:
        assert Extended.from_term(term).to_term() == term


def test_values_differ_in_any_known_field_and_in_their_class() -> None:
    assert replace(RECORD, watchers=None) != RECORD
    assert commands.Fail("e") != commands.Refuse("e")


@pytest.mark.parametrize(
    "state",
    [
        7,
        "x" * 37,
        NEW_RECORD.to_term()[:-1],
        replace(RECORD, start=None).to_term(),
        replace(RECORD, start=replace(START, parent=("type",))).to_term(),
    ],
    ids=["number", "string", "short record", "no start", "short parent"],
)
def test_record_without_its_fields_is_unreadable(state: object) -> None:
    with pytest.raises(UnreadableState, match="it is not the record of a run"):
        Record.from_stored(state)


@pytest.mark.parametrize("message", MESSAGES[:3], ids=name_of)
def test_operators_can_read_a_stored_request_with_later_fields(message: Positional) -> None:
    assert requests.decode_change(message.TAG, encode_term((later(message),))) == message
    assert requests.decode_change(message.TAG, encode_term(((),))) is None


def test_changed_parts_of_a_record_keep_their_later_fields() -> None:
    record = Record.from_term(later(RECORD))
    context = Mock(now=0, arrival=0, address=RUN)
    rules = Lifecycle(record, context)
    rules.signal("go", b"")
    rules.subscribe(RUN)
    rules.subscribe(long := Address("type", "x" * 60_000))
    context.append.assert_called_with("u/watchers", 16, encode_term((later(RUN), long)))
    rules.notify_page([], 17)
    for command in (commands.Begin(STEP), commands.Fail("e")):
        rules.advance(commands.Progress(3, 4, record.position), command)
    assert record.operation == STEP._replace(digest=b"")
    assert (record.signal_counts, record.watchers.pages) == ((("go", 3),), (16, 17))
    assert record.to_term() == later(record)


@pytest.mark.parametrize("name", OPTIONAL_PARTS)
def test_part_with_only_its_defaults_is_stored_as_unused(name: str) -> None:
    empty = type(getattr(RECORD, name))()
    assert replace(NEW_RECORD, **{name: empty}).to_term() == NEW_RECORD.to_term()
    assert getattr(Record.from_term(replace(RECORD, **{name: empty}).to_term()), name) is None


def test_parts_keep_their_later_fields_when_the_run_no_longer_uses_them() -> None:
    record = Record.from_term(later(RECORD))
    rules = Lifecycle(record, Mock(now=0, retention=1, address=RUN))
    rules.advance(commands.Progress(3, 4, record.position, (b"entry",)), commands.Finish(b"r"))
    stored = Record.from_term(record.to_term())
    assert (stored.state, stored.permits) == ("completed", Permits())
    for name in "start", *OPTIONAL_PARTS:
        assert getattr(stored, name).unknown_fields == (LATER,)


def test_run_that_has_only_called_steps_has_no_optional_part(program: Program) -> None:
    record = program.run(program.step("pay", concurrency=1), program.step("ship")).record
    assert record.state == "completed"
    assert [name for name in OPTIONAL_PARTS if getattr(record, name)] == []


def test_changed_schedule_keeps_its_later_fields() -> None:
    before = Schedule.from_term(later(Schedule(9 * HOUR, "0 * * * *", "UTC", (Gap(0, 9 * HOUR),))))
    after = schedule.decide(before, "0 * * * *", "UTC", 0, 5 * HOUR).state
    assert after.gaps == ((0, 5 * HOUR), (5 * HOUR, 9 * HOUR))
    assert after.to_term() == later(after)


def test_runs_and_limiters_of_a_later_release_continue_with_their_fields(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    def states(type_: str) -> list[Any]:
        sql = "SELECT state FROM _mesh_store_states WHERE type = ?"
        return [*map(decode_term, program.sql(sql, type_))]

    step = program.step("pay", is_slow=True, concurrency=1)
    workflow = program.workflow(step, receive)
    with monkeypatch.context() as patch:
        for cls in (Record, LimiterState):
            patch.setattr(cls, "to_term", with_later_field)
        runs = [program.start(workflow, id_) for id_ in "abcde"]
    for run in runs:
        (state,) = states(limits.TYPE)
        assert state[-1] == LATER
        step.finish()
        run.signal(7)
        assert run.result == Ok(Some(7))
    assert [state[-1] for state in states(workflow.type)] == [LATER] * len(runs)


def test_changed_part_keeps_the_fields_of_a_later_release() -> None:
    pages = decode_part(PageRange, (0, 1, "later"))
    assert encode_part(pages._replace(stop=2)) == (0, 2, "later")
