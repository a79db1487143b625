"""Selection of the events that explain a failure. All functions are pure.

Each rule proposes events with a rank, and a lower rank is more important. The selection takes them
in the order of their ranks until the diagram is full. The rules know only a few relations between
events: the same machine, the same *shape* (the text without its data), and a shared *term* (the
entity or run, or a value that few events mention).
"""

import re
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain, islice, pairwise
from typing import Final, NamedTuple

from meshrt.sim.results import TEST, Event, Failure

# The seconds from which an operation is slow, so that its start is an event of its own.
_SLOW: Final = 0.25

# The seconds within which a fault strikes once a machine has reached its boundary.
_SIMULTANEOUS: Final = 0.002

# The number of events that may mention a value before it no longer identifies anything.
_MAX_MENTIONS: Final = 16

# The rank from which an event is shown only if the whole trace fits.
_IRRELEVANT: Final = 14

_RUNTIME_LOG: Final = re.compile(
    r"mesh node: (lost |partition:|discovery:|\S+ (joined|left)|.* closed during the handshake$)"
    r"|\[mesh-rt\] .* listening on |Mesh panic at |^  process: <|^  in \S+ at \S+:\d+$"
)
_WARNING: Final = re.compile(r"\[(warning|error)\] ")
# The commits of a run that say that it cannot continue.
_SETBACK: Final = re.compile(r"[:;] (fail|refuse): ")
_DATA: Final = re.compile(r'"[^"]*"|-?\b\w*\d\w*|(?<=[)"]) from [\w-]+(?=:)')
_PID_OR_TIME: Final = re.compile(r"^\S+Z |<[\w.-]+>|\b\d+\.\d{3}\b|\b\d+ ms\b")
_VALUE: Final = re.compile(r"\b[\w-]*\d[\w-]*")

# The origin and the outcome that follow the call in the text of an entity's read.
_READ: Final = re.compile(r"(?<=\))( from [\w.-]+)?: (state stays|no stored state).*")
_GROUP: Final = re.compile(r' in the group (".*")$')

_Proposals = Iterator[tuple[float, int]]


class Row(NamedTuple):
    """A selected event.

    Attributes:
        remark: A fact about the event that its text lacks, such as its repetitions, or "".
        omitted: The number of events between the previous row and this one.
    """

    event: Event
    remark: str = ""
    omitted: int = 0


def select(
    trace: Sequence[Event], failure: Failure, height: Callable[[Row], int], limit: int
) -> list[Row]:
    """Return the rows that explain `failure`, in the order of the trace.

    They take at most `limit` lines. A row takes `height(row)` lines, and a gap takes one.
    """
    events = _Events(list(_candidates(trace)), failure)
    ranks: dict[int, float] = {}
    for rule in _RULES:
        for rank, index in rule(events):
            ranks[index] = min(rank + events.penalty(index), ranks.get(index, _IRRELEVANT))
    everything = range(len(events.rows))
    if len(everything) <= limit and sum(map(height, events.rows)) <= limit:
        return events.rows
    selected: set[int] = set()
    lines = 0
    for index in sorted(ranks, key=lambda index: (ranks[index], -index)):
        # A row splits a gap, shortens it or closes it.
        gaps = sum(
            other in everything and other not in selected for other in (index - 1, index + 1)
        )
        cost = height(events.with_repetitions(index, {index})) + gaps - 1
        if ranks[index] < _IRRELEVANT and lines + cost < limit:
            selected.add(index)
            lines += cost
    # A single event takes no more room than its gap.
    for before, after in pairwise([-1, *sorted(selected)]):
        if after - before == 2 and height(events.rows[before + 1]) == 1:
            selected.add(before + 1)
    return [
        events.with_repetitions(index, selected)._replace(omitted=index - before - 1)
        for before, index in pairwise([-1, *sorted(selected)])
    ]


def last_rows(trace: Sequence[Event], count: int) -> list[Row]:
    """Return the last `count` events that a report may show."""
    return [*_candidates(trace)][-count:]


def repeated_notes(notes: Sequence[Event]) -> list[int]:
    """Return the indexes of the notes with the last text that repeats, if repetitions are rare."""
    counts = Counter(note.text for note in notes)
    text = next((note.text for note in reversed(notes) if counts[note.text] > 1), None)
    is_rare = len(notes) - len(counts) <= max(1, len(notes) // 5)
    return [index for index, note in enumerate(notes) if is_rare and note.text == text]


def is_problem(event: Event) -> bool:
    """Return whether an event says that something went wrong."""
    pattern = {"output": _WARNING, "commit": _SETBACK}.get(event.kind)
    return event.kind in ("lost", "failure", "panic", "cycle") or bool(
        pattern and pattern.search(event.text)
    )


def _candidates(trace: Sequence[Event]) -> Iterator[Row]:
    """Yield the events that a report may show."""
    ends = {event.start: event for index, event in enumerate(trace) if 0 <= event.start < index}
    first_fault = next((event.time for event in trace if event.kind == "fault"), 0.0)
    for index, event in _without_polls(trace):
        if event.time < first_fault and event.kind != "on" and _is_routine(event):
            continue
        end = ends.get(index)
        if event.start == index and event.is_detail:
            verb = {"send": "arrives", "turn": "commits"}.get(event.kind, "finishes")
            if end is None and trace[-1].time - event.time >= _SLOW:
                yield Row(event, f"never {verb}")
            elif end is not None and end.kind != "lost" and end.time - event.time >= _SLOW:
                yield Row(event, f"{verb} only at {end.time:.3f}")
        elif not (event.is_detail or (event.kind == "output" and _RUNTIME_LOG.search(event.text))):
            yield Row(event)


def _without_polls(trace: Sequence[Event]) -> Iterator[tuple[int, Event]]:
    """Yield the events with their indexes, except for those of the polls of `Sim.eventually`.

    The machine that answers a poll does not know its sender, so its events are matched by text.
    """
    # The sender, the receiver and the text of each message that a poll still has to cause.
    expected: Counter[tuple[str, str, str]] = Counter()
    for index, event in enumerate(trace):
        source, target = event.source.partition(" ")[0], event.target.partition(" ")[0]
        is_reply = event.text.startswith("reply ")
        message = source, target, "reply" if is_reply else event.text
        if event.kind == "commit" and event.text.startswith("reads "):
            message = "", "", _READ.sub("", event.text.removeprefix("reads "))
        if event.kind in ("message", "commit") and expected[message]:
            expected[message] -= 1
        elif not event.is_poll:
            yield index, event
        elif event.kind == "send":
            expected.update([message, (target, source, "reply")])
        elif event.kind == "message" and event.is_detail and not is_reply:
            # This is the call of an entity.
            expected["", "", event.text] += 1


def _is_routine(event: Event) -> bool:
    # A start that names its build is not routine.
    if event.kind == "peer":
        return event.text.endswith(" joined")
    return event.kind in ("start", "on") and event.text in ("started", "Sim.on starts")


def _values(text: str) -> list[str]:
    """Return the words of `text` that have a digit, which are likely to identify something."""
    return _VALUE.findall(_PID_OR_TIME.sub("", text))


class _Events:
    """The candidates, with indexes for their relations."""

    def __init__(self, rows: list[Row], failure: Failure) -> None:
        self.rows, self.failure = rows, failure
        self.events = [row.event for row in rows]
        self.shapes = [(e.machine, e.kind, _DATA.sub("", e.text)) for e in self.events]
        self.by_shape: dict[tuple[str, str, str], list[int]] = defaultdict(list)
        self.by_machine: dict[str, list[int]] = defaultdict(list)
        self.by_term: dict[str, list[int]] = defaultdict(list)
        self.notes: dict[str, list[int]] = {key: [] for key in failure.keys}
        for index, event in enumerate(self.events):
            self.by_shape[self.shapes[index]].append(index)
            self.by_machine[event.machine].append(index)
            for term in self.terms(index):
                self.by_term[term].append(index)
            if event.kind == "note" and event.source in self.notes:
                self.notes[event.source].append(index)
        self.faults = self.by_machine.pop("", [])
        self.is_cluster = len(self.by_machine.keys() - {TEST}) > 1

    def terms(self, index: int) -> list[str]:
        """Return the subject of an event, if it has one, and the values that it mentions."""
        event = self.events[index]
        subjects = [event.subject] if event.subject else []
        is_runtime_text = event.kind in ("fault", "clock", "peer", "exit")
        return [*dict.fromkeys(subjects + ([] if is_runtime_text else _values(event.text)))]

    def penalty(self, index: int) -> float:
        """Return the ranks that an event loses because its kind seldom matters."""
        event = self.events[index]
        is_local = event.kind == "message" and event.source.partition(" ")[0] == event.machine
        series = self.by_shape[self.shapes[index]]
        # The first problem of a series counts the others.
        if is_problem(event) and len(series) > 3 and index != series[0]:
            return 3 if index == series[-1] else 8
        return (
            4 if _is_routine(event) or (is_local and self.is_cluster and not event.subject) else 0
        )

    def around(self, index: int, indexes: Sequence[int], rank: float, step: float) -> _Proposals:
        """Propose the members of `indexes` that are next to `index`, the nearest first."""
        yield from self.before(index, indexes, rank, step)
        yield from self.after(index, indexes, rank, step)

    def before(self, index: int, indexes: Sequence[int], rank: float, step: float) -> _Proposals:
        """Propose the members of `indexes` before `index`. Each step back adds `step` ranks."""
        end = bisect_left(indexes, index)
        return self._ranked((indexes[at] for at in range(end - 1, -1, -1)), rank, step)

    def after(self, index: int, indexes: Sequence[int], rank: float, step: float) -> _Proposals:
        """Propose the members of `indexes` from `index` on. Each step adds `step` ranks."""
        start = bisect_left(indexes, index)
        return self._ranked((indexes[at] for at in range(start, len(indexes))), rank, step)

    def _ranked(self, indexes: Iterable[int], rank: float, step: float) -> _Proposals:
        # Periodic events must not crowd out the others, so each repetition counts for less.
        shapes: Counter[object] = Counter()
        texts: Counter[object] = Counter()
        for distance, index in enumerate(islice(indexes, int(_IRRELEVANT / step))):
            shape, event = self.shapes[index], self.events[index]
            repetition = max(shapes[shape] - 1, 0) * 4 + max(texts[shape, event.text] - 1, 0) * 8
            yield rank + distance * step + repetition, index
            shapes[shape] += 1
            texts[shape, event.text] += 1

    def related(self, index: int, rank: float, terms: Iterable[str] | None = None) -> _Proposals:
        """Propose the events that share a term with the event at `index`, or have `terms`."""
        subject = self.events[index].subject
        for term in self.terms(index) if terms is None else terms:
            mentions = self.by_term.get(term, [])
            if term == subject:
                yield from self.around(index, mentions, rank, 0.7)
            elif len(mentions) <= _MAX_MENTIONS:
                # A small number is often a coincidence.
                yield from self.around(index, mentions, rank + (2 if len(term) < 3 else 0.5), 1)

    def request_before(self, index: int, rank: float) -> _Proposals:
        """Propose the message from another machine that has just preceded the event at `index`."""
        event = self.events[index]
        neighbours = self.by_machine[event.machine]
        for at in reversed(neighbours[: bisect_left(neighbours, index)]):
            other = self.events[at]
            if event.time - other.time >= _SLOW:
                return
            if other.kind == "message" and other.source.partition(" ")[0] not in (
                "",
                event.machine,
            ):
                yield rank, at
                return

    def undisturbed(self, index: int, rank: float) -> _Proposals:
        """Propose the next event like the one at `index` and its sequel, for a comparison."""
        shape, end = self.shapes[index][1:], len(self.shapes)
        other = next((at for at in range(index + 1, end) if self.shapes[at][1:] == shape), end)
        for at in range(other, min(other + 5, end)):
            if self.events[at].time - self.events[other].time < _SLOW / 10:
                yield rank - self.penalty(at) + (at - other) / 2, at

    def with_repetitions(self, index: int, selected: set[int]) -> Row:
        """Return a row, which counts the omitted events of its shape if it is the first problem."""
        row, series = self.rows[index], self.by_shape[self.shapes[index]]
        if not is_problem(row.event) or index != series[0] or selected.issuperset(series):
            return row
        last = self.events[series[-1]].time
        return row._replace(remark=f"the first of {len(series)} like this, until {last:.3f}")


def _faults(events: _Events) -> _Proposals:
    """Propose the faults, the work that each one interrupted, and what became of that work."""
    for age, index in enumerate(reversed(events.faults[-30:])):
        yield age / 3, index
        rank = 3 + age / 2
        # A fault at a boundary directly follows the operation that it has interrupted.
        if index and events.events[index].time - events.events[index - 1].time < _SIMULTANEOUS:
            yield 0.5 + age, index - 1
        yield from events.around(index, range(len(events.rows)), rank + 2, 1.5)
        for name in re.findall(r"[\w-]+", events.events[index].text):
            if indexes := events.by_machine.get(name):
                yield from events.around(index, indexes, rank, 1.5)
                if at := bisect_left(indexes, index):
                    yield from events.related(indexes[at - 1], rank + 1)
                    yield from events.undisturbed(indexes[at - 1], rank + 3)


def _problems(events: _Events) -> _Proposals:
    """Propose the first and the last of each series of losses and failures, with their context."""
    problems = [
        series for series in events.by_shape.values() if is_problem(events.events[series[0]])
    ]
    # An outage causes the same failure on every machine, and one of them is enough to show.
    earliest = {events.shapes[series[0]][1:]: series[0] for series in reversed(problems)}
    for age, series in enumerate(reversed(problems[-30:])):
        first = series[0]
        is_echo = len(series) > 3 and earliest[events.shapes[first][1:]] != first
        rank = 1 + age / 2 + (6 if is_echo else 0)
        yield rank, first
        yield rank + 5, series[-1]
        yield from events.related(first, rank + 2)
        neighbours = events.by_machine[events.events[first].machine]
        yield from events.around(first, neighbours, rank + 4, 2)


def _checked_notes(events: _Events) -> _Proposals:
    """Propose the last and the repeated notes that the check read, and what led to them."""
    for indexes in filter(None, events.notes.values()):
        notes = [events.events[index] for index in indexes]
        latest = {note.machine: index for index, note in zip(indexes, notes, strict=True)}
        repeated = [indexes[at] for at in repeated_notes(notes)[-3:]]
        for index in repeated or indexes[-1:]:
            neighbours = events.by_machine[events.events[index].machine]
            yield 1, index
            yield from events.request_before(index, 1.5)
            yield from events.before(index, neighbours, 3, 1.5)
            yield from events.related(index, 3)
        for index in latest.values():
            yield 12 if repeated else 4, index
        yield from events.before(len(events.rows), indexes, 8 if repeated else 4, 2)


def _moves_and_publications(events: _Events) -> _Proposals:
    """Propose the last moves of the keys that concern the failure, and the publications near them.

    These keys are in the failure's message, in the last events, in a problem or in a checked note,
    or they publish in a group that the same events, or the messages before such notes, belong to.
    """
    end = len(events.rows)
    clues = [*range(max(end - 4, 0), end)]
    clues += [
        series[0] for series in events.by_shape.values() if is_problem(events.events[series[0]])
    ]
    for index in chain.from_iterable(indexes[-3:] for indexes in events.notes.values()):
        neighbours = events.by_machine[events.events[index].machine]
        clues += [index, *neighbours[: bisect_left(neighbours, index)][-1:]]
    keys = {events.events[index].subject for index in clues} - {""}
    keys |= {e.subject for e in events.events if e.subject and e.subject in events.failure.message}
    group_of = {
        index: match[1]
        for index, event in enumerate(events.events)
        if (match := _GROUP.search(event.text))
    }
    groups = {
        group for at, group in group_of.items() if at in clues or events.events[at].subject in keys
    }
    publications = [
        index
        for index, group in group_of.items()
        if group in groups and events.events[index].kind == "publication"
    ]
    keys |= {events.events[index].subject for index in publications}
    moves = [
        index
        for index, event in enumerate(events.events)
        if event.kind == "key" and event.target and event.subject in keys
    ]
    for age, index in enumerate(reversed(moves[-8:])):
        yield 1 + age / 2, index
        yield from events.around(index, publications, 2 + age / 2, 4)
    yield from events.before(end, publications, 3, 4)


def _stopped_series(events: _Events) -> _Proposals:
    """Propose the last occurrence of each periodic event that has stopped, and what followed it."""
    if events.failure.kind not in ("eventually", "deadlock", "CPU limit"):
        return
    for (machine, kind, _), series in events.by_shape.items():
        first, last = events.events[series[0]], events.events[series[-1]]
        silence = events.failure.time - last.time
        period = (last.time - first.time) / len(series)
        if machine and len(series) > 2 and silence > 4 * period:
            is_awaited = kind == "note" and last.source in events.notes
            # The other series are mostly the test's own requests, unless a fault has stopped them.
            times = (events.events[fault].time for fault in events.faults)
            if not is_awaited and all(abs(time - last.time) > 2 * period for time in times):
                continue
            rank = 1 if is_awaited else 9
            yield from events.after(series[-1], events.by_machine[machine], rank, 1.5)
            yield from events.before(series[-1], events.by_machine[machine], rank + 3, 2)
    for indexes in events.by_machine.values():
        yield from events.before(len(events.rows), indexes, 6, 5)


def _rare_events(events: _Events) -> _Proposals:
    """Propose the events of rare shapes, and the first of each shape that follows a fault."""
    counts: Counter[object] = Counter(shape[1:] for shape in events.shapes)
    first_fault = events.faults[0] if events.faults else len(events.rows)
    for shape, series in events.by_shape.items():
        if shape[1] in ("lease", "name"):
            yield from events.before(len(events.rows), series, 4, 3)
        elif counts[shape[1:]] <= 3:
            yield from ((7 if index >= first_fault else 12, index) for index in series)
        elif series[0] > first_fault:
            yield 11, series[0]


def _last_events(events: _Events) -> _Proposals:
    """Propose the events before the failure, and the events that have the failure's values."""
    if not events.rows:
        return
    end = len(events.rows)
    # A check that has timed out, or that follows a wait, says little about the last events.
    has_timed_out = events.failure.kind == "eventually"
    is_sudden = not has_timed_out and events.failure.time - events.events[-1].time < 1
    yield 0, end - 1
    yield from events.before(end, range(end), 1 if is_sudden else 7, 0.6 if is_sudden else 3)
    for index in range(max(end - 3, 0), end):
        yield from events.related(index, 4 if is_sudden else 11)
        # If the check has just read an entity, its last writes explain the state.
        history = events.by_term.get(events.events[index].subject, []) if is_sudden else []
        writes = [at for at in history if events.events[at].text.startswith("commits ")]
        yield from events.before(end, writes[-3:], 1, 0.5)
    # The values that only one side of a comparison has are its difference.
    message = events.failure.message
    # The first line of a failed assertion is its source code.
    values = message.partition("\n")[2] if events.failure.kind == "assertion" else message
    counts = Counter(_values("" if has_timed_out else values))
    usual = Counter(counts.values()).most_common(1)
    odd = [value for value, count in counts.items() if count != usual[0][1]]
    yield from events.related(end - 1, 2, (odd or [*counts])[:4])


_RULES: Final = (
    _faults,
    _problems,
    _checked_notes,
    _moves_and_publications,
    _stopped_series,
    _rare_events,
    _last_events,
)
