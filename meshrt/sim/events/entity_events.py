"""Trace events for the calls, turns and commits of entities and runs, and for leases.

A report shows a call as one event, its commit. The request and the reply are details.
"""

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import failures, patches
from meshrt.sim.events import call_cycles, step_events, workflow_events
from meshrt.sim.events.message_events import record_message
from meshrt.sim.events.recording import call_text, entity_text, machine_of, record, show
from meshrt.sim.kernel import Incarnation, on_kill, sim

if TYPE_CHECKING:
    from meshrt.durable.entities.rules.caller import Call
    from meshrt.durable.entities.rules.protocol import Reply
    from meshrt.durable.entities.rules.turn import Turn

# The turns of each incarnation that have run and wait for their commit, with their `turn` events.
_uncommitted: Final[dict[Incarnation, dict[Turn, int]]] = {}

# The length of two states from which an event shows only the part that differs.
_LONG_STATES: Final = 100


# These are generators, so that `show` handles data that cannot be decoded.
def _arguments(data: bytes) -> Iterator[object]:
    from meshrt.cluster.terms.stored import decode_term

    yield from decode_term(data)


def _reply(outcome: Call | Reply | Turn) -> Iterator[object]:
    from meshrt.cluster.terms.stored import decode_term
    from meshrt.durable.entities.rules.caller import Call

    if outcome.data is not None:
        yield decode_term(outcome.data)
    elif isinstance(outcome, Call):
        yield outcome.value


def _is_run(type_: str) -> bool:
    from meshrt.durable.store.shards import WORKFLOW_PREFIX

    return type_.startswith(WORKFLOW_PREFIX)


def _request_text(type_: str, key: bytes, handler: str, values: Iterable[object]) -> str:
    from meshrt.durable.schema.source_names import handler_name

    entity = entity_text(type_, key)
    if not _is_run(type_):
        return call_text(entity, handler_name(type_, handler) or "send", values)
    try:
        (fields,) = values
        return entity + workflow_events.request_text(handler, fields)
    except Exception:
        # An operator's request, or one from another build, may have other fields.
        return f"{entity}.{handler}(…)"


def _reply_text(type_: str, handler: str, outcome: Call | Reply | Turn) -> str:
    if not _is_run(type_):
        return show(_reply(outcome))
    (value,) = _reply(outcome)
    return workflow_events.reply_text(handler, value)


def _turn_text(turn: Turn) -> str:
    """Describe the request of a turn, with its `id:` and its origin."""
    request = turn.request
    values = _arguments(request.data) if request.data else turn.arguments or ()
    text = _request_text(request.type, request.key, request.handler, values)
    if _is_run(request.type):
        return text
    if request.id is not None:
        # The runtime's own ids start with a byte that is not valid UTF-8.
        text += f" with id {show((request.id.decode(errors='ignore'),))}"
    if turn.message is not None:
        return text + (" from a timer" if turn.message.due else " from a cast")
    return text + (f" from {machine_of(turn.origin)}" if turn.origin else "")


def _change_text(before: str, after: str) -> str:
    """Return `before -> after`, without most of what two long states have in common."""
    if len(before) + len(after) <= _LONG_STATES:
        return f"{before} -> {after}"
    old, new = before.split(", "), after.split(", ")
    start = end = 0
    while start + 1 < min(len(old), len(new)) and old[start] == new[start]:
        start += 1
    while start + end + 1 < min(len(old), len(new)) and old[-end - 1] == new[-end - 1]:
        end += 1
    return " -> ".join(
        ("…" if start else "") + ", ".join(parts[start : len(parts) - end]) + ("…" if end else "")
        for parts in (old, new)
    )


def _effects(turn: Turn) -> Iterator[str]:
    """Describe the outcome of a turn that has succeeded."""
    request, before, after = turn.request, turn.before, turn.after
    if _is_run(request.type):
        reply = _reply_text(request.type, request.handler, turn)
        if reply not in ("()", "proceed", "stopped", "suspended"):
            yield f"reply {reply}"
        return
    if turn.deletes:
        yield "deleted"
    elif not after.exists:
        yield "no stored state"
    elif not before.exists:
        yield f"new state {show((after.value,))}"
    else:
        old, new = show((before.value,)), show((after.value,))
        label = "state" if before.upgrade is None else "upgraded state"
        yield f"state stays {new}" if old == new else f"{label} {_change_text(old, new)}"
    for cast in [*turn.casts, *filter(None, (turn.timers or {}).values())]:
        message = cast.message
        text = _request_text(
            message.type, message.key, message.handler, _arguments(message.arguments)
        )
        yield f"casts {text}" + ("" if cast.delay is None else f" after {cast.delay} ms")
    for name, cast in (turn.timers or {}).items():
        if cast is None:
            yield f"cancels the timer {show((name.decode(errors='replace'),))}"
    if turn.handler.replies:
        yield f"reply {_reply_text(request.type, request.handler, turn)}"


def _track_blocked_run(run: str, turn: Turn) -> None:
    from meshrt.durable.workflows.rules.record import BLOCKED, Record

    state = turn.after.value if turn.after.exists and not turn.deletes else None
    if state and (stored := Record.from_stored(state)).state == BLOCKED:
        sim.coverage.blocked_runs[sim.options.seed, run] = stored.error
    else:
        sim.coverage.blocked_runs.pop((sim.options.seed, run), None)


def record_commit(turn: Turn) -> None:
    """Record the outcome of a turn, which the store has just confirmed."""
    from meshrt.durable.entities.rules.protocol import OK, SITE_SEPARATOR

    request, name = turn.request, sim.running.name
    subject = entity_text(request.type, request.key)
    start = _uncommitted.get(sim.running, {}).pop(turn, -1)
    kind, is_detail = "commit", False
    if turn.status != OK:
        error = turn.data.partition(SITE_SEPARATOR)[0].decode(errors="replace")
        kind, text = "failure", f"{_turn_text(turn)} failed: {error}"
    elif start < 0:
        reply = _reply_text(request.type, request.handler, turn) if turn.data else "()"
        text = f"{_turn_text(turn)} is a repetition, and gets the stored reply {reply}"
    else:
        is_write = turn.changes_row or turn.casts or turn.timers or turn.rows
        text = ("commits " if is_write else "reads ") + sim.trace[start].text.removeprefix("runs ")
        if _is_run(request.type):
            _track_blocked_run(subject, turn)
            is_detail = not is_write or workflow_events.is_routine(request.handler)
            if request.handler == "advance":
                step_events.outcomes_committed(subject)
    sim.record(name, kind, text, subject=subject, start=start, is_detail=is_detail)


def _trace_turn(turn: Turn) -> None:
    request = turn.request
    text = ", ".join(_effects(turn))
    separator = "; " if _is_run(request.type) else ": "
    _uncommitted.setdefault(sim.running, {})[turn] = sim.record_start(
        sim.running.name,
        "turn",
        f"runs {_turn_text(turn)}{separator if text else ''}{text}",
        subject=entity_text(request.type, request.key),
    )


def _trace_lease(verb: str, name: str, token: int) -> None:
    lease = f"the lease {show((name,))}"
    sim.record(sim.running.name, "lease", f"{verb} {lease} with token {token}", subject=lease)


@on_kill
def _trace_uncommitted_turns(incarnation: Incarnation) -> None:
    for start in _uncommitted.pop(incarnation, {}).values():
        turn = sim.trace[start]
        text = f"the handler has run, but is never committed: {turn.text.removeprefix('runs ')}"
        sim.record(incarnation.name, "lost", text, subject=turn.subject, start=start)


@patches.each_copy("meshrt.durable.entities.rules.instrument")
def _observe_entities(_module: object) -> None:
    from meshrt.durable.entities.rules.instrument import INSTRUMENTS, EntityInstrument, Steps
    from meshrt.durable.entities.rules.protocol import OK, REDIRECTED, UNKNOWN, Item, Reply, Request
    from meshrt.durable.entities.rules.turn import RUNNING
    from meshrt.durable.schema.source_names import handler_name

    def on_request(node: str | None, request: Request) -> None:
        entity = entity_text(request.type, request.key)
        handler = handler_name(request.type, request.handler)
        call_cycles.on_entity_request(node, request, entity, handler, RUNNING)

    def reply_text(call: Call, outcome: Call | Reply) -> str:
        return _reply_text(call.fields.type, call.fields.handler, outcome)

    class Recorder(EntityInstrument):
        def call_started(self, me: object, call: Call, steps: Steps) -> Steps:
            entity, request = entity_text(*call.address), Request(*call.fields)
            values = _arguments(request.data) if call.arguments is None else call.arguments
            text = _request_text(*call.address, request.handler, values)
            # A long poll is slow by design, and the runtime repeats its own requests to a run.
            start = -1 if call.is_long_poll or _is_run(request.type) else len(sim.trace)
            fields: dict[str, Any] = {"subject": entity, "start": start}
            record_message(text, me, entity, is_detail=True, **fields)
            failures.ENTITY_CALL_STARTS[me] = sim.now
            yield from steps
            if call.status == OK:
                reply = f"reply {reply_text(call, call)}"
                record_message(reply, entity, me, is_detail=True, **fields)
            else:
                id_ = "" if call.is_repeatable else " without an id"
                verb = "may or may not have taken effect" if call.status == UNKNOWN else "failed"
                text = f"the call {text}{id_} {verb}: {call.value}"
                record("failure", text, is_detail=call.is_long_poll, **fields)

        def local_request_sent(self, request: Request, call: Call) -> Request:
            on_request(None, request)
            return request

        def batch_received(self, node: str, items: list[Item]) -> None:
            from meshrt.durable.entities.runtime import running_driver

            driver = running_driver()
            for item in items:
                if isinstance(item, Request):
                    on_request(node, item)
                    text = _request_text(item.type, item.key, item.handler, _arguments(item.data))
                    record_message(text, None, entity_text(item.type, item.key), is_detail=True)
                elif isinstance(item, Reply) and item.status == OK:
                    call = driver.host.caller.calls.get(item.number) if driver else None
                    reply = reply_text(call, item) if call else "(too late)"
                    record_message(f"entity reply {reply}", is_detail=True)
                elif isinstance(item, Reply):
                    outcome = "redirected" if item.status == REDIRECTED else "failed"
                    record_message(f"entity call {outcome}", is_detail=True)

        def turn_finished(self, turn: Turn) -> None:
            call_cycles.on_turn_finished(turn)
            if turn.status == OK:
                _trace_turn(turn)

        def membership_lost(self) -> None:
            _trace_uncommitted_turns(sim.running)

        def lease_acquired(self, name: str, token: int) -> None:
            _trace_lease("gets", name, token)

        def lease_released(self, name: str, token: int, is_lost: bool) -> None:
            _trace_lease("loses" if is_lost else "releases", name, token)

    INSTRUMENTS.append(Recorder())
