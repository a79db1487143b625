"""History checker for the bank workload in `bank/main.mpl`.

All nodes append their events to one file. A client writes `start` before it sends a call and `end`
after the call has returned, so the order of the lines agrees with real time without any clock.
Each line begins with a monotonic time in seconds and the client, which is one run of a node:

    TIME CLIENT start CALL read|write|query KEY
    TIME CLIENT end CALL COUNT|ERROR     a query that finds no row has `absent`
    TIME CLIENT published CALL COUNT     a subscriber received the message of a write
    TIME CLIENT began CALL               a slow turn began, which makes this call from its handler
    TIME CLIENT joined MEMBER            the node became a member of the store
    TIME CLIENT evicts MEMBER            the node is about to delete a member, or itself
    TIME CLIENT held TOKEN               the body of the lease took a step

Each account counts its writes. A write returns the new count, and a read returns the current one.
For such a counter, linearizability (Herlihy and Wing, 1990) can be checked in one pass. A query
reads the count from the account's row in the view, and must be as recent as a read.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

OPENING_BALANCE = 1000


def has_row(count: int) -> bool:
    """Return whether an account with `count` writes passes the filter of the view."""
    return count % 3 != 0


@dataclass
class Call:
    """A call or a query of an account.

    `count` and `error` are both None if it never returned, or if a query found no row.
    """

    name: str
    client: str
    kind: str
    key: str
    started: float
    ended: float | None = None
    count: int | None = None
    error: str | None = None
    details: str = ""

    @property
    def may_have_written(self) -> bool:
        """Whether this is a write, and no error guarantees that it had no effect."""
        return self.kind == "write" and self.error in (None, "Timeout")


class Account(NamedTuple):
    """The final state of an account. `writes` has the number of writes of each client."""

    cents: int
    count: int
    writes: Mapping[str, int]


class Step(NamedTuple):
    """A step of the process that holds the lease."""

    time: float
    client: str
    token: int


class Export(NamedTuple):
    """A write of a lease holder that the table has accepted."""

    client: str
    token: int


def export_violations(exports: Sequence[Export]) -> Iterator[str]:
    """Yield a violation for each accepted write of a new holder without a greater token."""
    for earlier, later in pairwise(exports):
        if later != earlier and later.token <= earlier.token:
            yield f"stale export: {later} was accepted after {earlier}"


class History:
    """The events of a run.

    Attributes:
        calls: All calls and queries by name, in the order of their starts.
        members: The member ids that each client has had. A second id means that it was evicted.
        evictions: The clients that another node has tried to evict, once for each attempt.
        turns: For each call from a handler, the number of times that its turn has begun.
        steps: The steps of all lease holders, in order.
        has_replica: Whether a query may see an unanswered commit that a failover then discards.
    """

    def __init__(self, text: str = "") -> None:
        self.calls: dict[str, Call] = {}
        self.members: defaultdict[str, set[str]] = defaultdict(set)
        self.evictions: list[str] = []
        self.turns: Counter[str] = Counter()
        self.steps: list[Step] = []
        self.has_replica = False
        self._events: list[tuple[Call, bool]] = []
        self._published: list[tuple[Call, int]] = []
        self._partial_line = ""
        self.extend(text)

    def extend(self, text: str) -> None:
        """Add the next part of the file, which may end in the middle of a line."""
        *lines, self._partial_line = (self._partial_line + text).split("\n")
        for line in lines:
            time, client, *event = line.split()
            match event:
                case ["start", name, kind, key]:
                    call = self.calls[name] = Call(name, client, kind, key, float(time))
                    self._events.append((call, False))
                case ["end", name, result, *details]:
                    call = self.calls[name]
                    call.ended = float(time)
                    if result.isdigit():
                        call.count = int(result)
                    elif (call.kind, result) != ("query", "absent"):
                        call.error, call.details = result, " ".join(details)
                    self._events.append((call, True))
                case ["published", name, count]:
                    self._published.append((self.calls[name], int(count)))
                case ["began", name]:
                    self.turns[name] += 1
                case ["joined", member]:
                    self.members[client].add(member)
                case ["evicts", member]:
                    others = (each for each in self.members if each != client)
                    self.evictions += (each for each in others if member in self.members[each])
                case ["held", token]:
                    self.steps.append(Step(float(time), client, int(token)))
                case _:
                    raise ValueError(f"invalid event: {line}")

    def violations(self, accounts: Mapping[str, Account]) -> list[str]:
        """Return the violated guarantees, each as `KIND: details`.

        `accounts` has the state of every account after all calls and stored casts have finished.
        """
        return [*self._real_time(), *self._unique_counts(accounts), *self._final_state(accounts)]

    def _real_time(self) -> Iterator[str]:
        highest: Counter[str] = Counter()
        writes: Counter[str] = Counter()
        least: dict[str, int] = {}
        for call, is_end in self._events:
            if not is_end:
                least[call.name] = highest[call.key] + (call.kind == "write")
                writes[call.key] += call.may_have_written
            elif call.count is not None:
                result = f"{call.name} returned {call.count} for {call.key}"
                if call.count < least[call.name]:
                    yield f"stale {call.kind}: {result}, expected at least {least[call.name]}"
                if call.count > writes[call.key]:
                    yield f"count without a write: {result} after {writes[call.key]} writes"
                if call.kind == "query" and not has_row(call.count):
                    yield f"extra row: {result}"
                if self._is_durable(call):
                    highest[call.key] = max(highest[call.key], call.count)
            elif call.error is None and all(
                map(has_row, range(least[call.name], writes[call.key] + 1))
            ):
                yield f"missing row: {call.name} for {call.key} after {least[call.name]} writes"

    def _is_durable(self, call: Call) -> bool:
        return not (self.has_replica and call.kind == "query")

    def _unique_counts(self, accounts: Mapping[str, Account]) -> Iterator[str]:
        writers: dict[tuple[str, int], Call] = {}
        for call in self.calls.values():
            if call.count is None or not self._is_durable(call):
                continue
            if call.count > accounts[call.key].count:
                yield f"count not stored: {call.name} returned {call.count} for {call.key}"
            if call.kind == "write":
                first = writers.setdefault((call.key, call.count), call)
                if first is not call:
                    yield f"duplicate count: {first.name} and {call.name} returned {call.count}"
        for call, count in self._published:
            if (
                writers.setdefault((call.key, count), call) is not call
                or call.count not in (None, count)
                or not call.may_have_written
                or count > accounts[call.key].count
            ):
                yield f"uncommitted turn published: {call.name} with {count} for {call.key}"

    def _final_state(self, accounts: Mapping[str, Account]) -> Iterator[str]:
        writes = [call for call in self.calls.values() if call.may_have_written]
        attempted = Counter((call.key, call.client) for call in writes)
        answered = Counter((call.key, call.client) for call in writes if call.count is not None)
        stored = Counter(
            {(key, client): n for key in accounts for client, n in accounts[key].writes.items()}
        )
        for pair in attempted | stored:
            details = f"{pair[0]} has {stored[pair]} writes of {pair[1]}"
            if stored[pair] < answered[pair]:
                yield f"lost write: {details}, but {answered[pair]} were answered"
            if stored[pair] > attempted[pair]:
                yield f"extra write: {details}, but at most {attempted[pair]} may have run"
        if difference := sum(account.cents - OPENING_BALANCE for account in accounts.values()):
            yield f"wrong total: the sum of the balances changed by {difference}"

    def lease_violations(self, pause: float) -> list[str]:
        """Return the violated guarantees of the lease.

        A holder may overlap with its successor only if it was paused, which shows as `pause`
        seconds without a step. The table that checks tokens rejects the writes of late steps.
        """
        found = []
        latest: dict[int, Step] = {}
        paused: set[int] = set()
        highest = now = -math.inf
        for step in self.steps:
            previous = latest.get(step.token, step)
            if previous.client != step.client:
                found.append(f"shared token: {previous.client} and {step.client} had {step.token}")
            # A pause can also fall between reading the clock and writing the line.
            now = max(now, step.time)
            if step is not previous and now - previous.time >= pause:
                paused.add(step.token)
            if step.token < highest and step.token not in paused:
                found.append(f"overlap: {step.client} used token {step.token} after {highest}")
            latest[step.token] = step
            highest = max(highest, step.token)
        return found
