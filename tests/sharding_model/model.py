"""The guarantees of sharded services, as checks of a `History`.

The model knows nothing of shards, rounds or views. Some guarantees hold always. The others depend
on the faults of a phase, which ends with a census of a cluster that has settled:

* Joins, graceful stops and short stalls excuse nothing.
* A crash excuses the keys that may have been on the node or on their way to it.
* A reset excuses the requests that are in flight, but no loss of state unless keys are moving. The
  scripts let the two nodes reconnect within 2 seconds, or keep a third one connected to both.
* A single long pause or partition excuses the loss of a life only if a rival wins against it.
* Any other mix of faults excuses everything until the last connection has been restored.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import accumulate, pairwise
from math import inf

from tests.sharding_model.history import History, Life, Node, Phase, Request, Stall, Turn

TICK_TIME = 4.0
"""The tick time of all nodes, in seconds."""

TAKEOVER_TIME = 1.25 * TICK_TIME + 2.5
"""The time after which both sides of a partition have noticed it and serve all keys."""

_SAFE_STALL = 5 / 8 * TICK_TIME
_IDLE_TIME = 0.04
# A note follows its event by a few steps of the scheduler.
_PRECISION = 0.002
# This is many round trips of the simulated network, and longer than the handlers of a burst.
_PROMPT = 1.0
# With this many rooms for each host, the hashes of the scripts' names leave no host without one.
_KEYS_FOR_EACH_HOST = 5
_PROBED = ("desk", "hall", "yard")


def violations(history: History) -> list[str]:
    """Return a description of each violated guarantee."""
    if not history.phases:
        return ["the run has no census"]
    found = [*_check_requests(history), *_check_emissions(history)]
    for life in history.lives.values():
        found += _check_life(life)
        found += _check_terminations(history, life)
    rules = None
    for phase in history.phases:
        rules = _PhaseRules(history, phase, rules)
        found += rules.violations()
    return found


def coverage(history: History) -> Counter[str]:
    """Count the situations that a run has reached, to show that the checks are not vacuous."""
    counts = Counter(requests=len(history.requests))
    for life in history.lives.values():
        for old, new in pairwise(life.turns):
            counts["moves"] += old.node is not new.node
            counts["moves between builds"] += old.node.build != new.node.build
            if 0 <= new.set_in_version < len(life.commits):
                counts["timers that moved"] += life.commits[new.set_in_version].node is not new.node
    counts["fired monitors"] = sum(watch.fired < inf for watch in history.watches.values())
    counts["failed calls"] = sum(bool(request.error) for request in history.requests.values())
    rules = None
    for phase in history.phases:
        rules = _PhaseRules(history, phase, rules)
        if rules.split:
            counts["conflicts"] += sum(map(rules.has_stronger_rival, rules.lives))
    return counts


def _check_requests(history: History) -> Iterator[str]:
    for request in history.requests.values():
        if len(request.runs) > 1:
            yield f"repeat: {request} ran {len(request.runs)} times"
        if any(run.life.key != request.key for run in request.runs):
            yield f"wrong key: {request} ran in another key"
        answers = [(run.life.name, run.version) for run in request.runs]
        if request.reply and request.reply not in answers:
            yield f"wrong reply: {request} returned {request.reply}"


def _check_emissions(history: History) -> Iterator[str]:
    last: dict[tuple[Life, Node], int] = {}
    for emission in history.emissions:
        if last.get((emission.life, emission.node), -1) >= emission.version:
            yield f"order: message {emission.version} from {emission.life} arrived late or twice"
        last[emission.life, emission.node] = emission.version


def _check_life(life: Life) -> Iterator[str]:
    versions = accumulate((turn.action != "panic" for turn in life.turns), initial=0)
    if [turn.version for turn in life.turns] != [*versions][:-1]:
        yield f"continuity: {life} skipped or repeated a version"
        return
    yield from _check_order(life.turns)
    if life.key.startswith("desk") and any(t.node.build != life.node.build for t in life.turns):
        yield f"continuity: {life} moved to a build with another state type"
    if any(turn.action == "stop" for turn in life.turns[:-1]):
        yield f"stop: {life} continued after its stop"
    rings = [turn for turn in life.turns if turn.kind == "ring"]
    if len({ring.set_in_version for ring in rings}) < len(rings):
        yield f"timer: one of {life} fired twice"
    for ring in rings:
        cause = life.commits[ring.set_in_version] if ring.set_in_version < ring.version else ring
        if cause.action not in ("alarm", "guard"):
            yield f"timer: {life} got the timer of another life at {ring.time}"
        elif (
            cause.action == "alarm"
            and ring.time < cause.time + cause.request.ms / 1000 - _PRECISION
        ):
            yield f"timer: one of {life} fired early, at {ring.time}"


def _check_terminations(history: History, life: Life) -> Iterator[str]:
    last = life.turns[-1].time if life.turns else life.started
    for time in life.terminations:
        is_idle = life.key.startswith("booth") and time - last >= _IDLE_TIME - _PRECISION
        has_cause = is_idle or _has_quit(life) or _may_be_stranded(history, time)
        if time < last or len(life.terminations) > 1 or not has_cause:
            yield f"terminate: {life} ran it at {time}"


def _may_be_stranded(history: History, time: float) -> bool:
    """Return whether a host may be stopping at `time` without a connection to another one."""
    (phase,) = (phase for phase in history.phases if time in phase)
    is_cut_off = bool(phase.resets) or any(map(_is_long, phase.stalls))
    return is_cut_off and any(node.stopped <= time <= node.exited for node in history.nodes)


def _is_long(stall: Stall) -> bool:
    return stall.end - stall.start >= _SAFE_STALL


def _check_order(turns: list[Turn]) -> Iterator[str]:
    last: dict[tuple[str, str], int] = {}
    for request in (turn.request for turn in turns if turn.request):
        if last.get((request.sender, request.key), -1) > request.number:
            yield f"order: {request} ran after a later one"
        last[request.sender, request.key] = request.number


def _has_quit(life: Life, by: float = inf) -> bool:
    return any(turn.action == "stop" and turn.time <= by for turn in life.turns)


class _PhaseRules:
    """The guarantees that depend on the faults of one phase.

    Attributes:
        lives: The lives that have existed during the phase.
        survivors: Those that exist at its end, each with its last turn.
        split: The long pause or partition, if that is all that happened.
    """

    def __init__(self, history: History, phase: Phase, previous: _PhaseRules | None) -> None:
        self._history = history
        self._phase = phase
        self._inherited: dict[Life, Turn] = previous.survivors if previous else {}
        self._requests = [each for each in history.requests.values() if each.time in phase]
        self._turns = [turn for turn in history.turns if turn.time in phase]
        self._nodes = [
            n for n in history.nodes if n.started <= phase.end and n.exited > phase.start
        ]
        self._crashed = [node for node in self._nodes if node.crashed in phase]
        self._long_stalls = [*filter(_is_long, phase.stalls)]
        self._has_moves = any(n.started in phase or n.stopped in phase for n in self._nodes)
        self._is_connected = not (self._long_stalls or phase.resets)
        self._is_calm = self._is_connected and not self._crashed
        self._has_only_stalls = not (self._crashed or phase.resets)
        self.split = self._find_split()
        new = (life for life in history.lives.values() if life.started in phase)
        self.lives = [*self._inherited, *new]
        self.survivors = self._find_survivors()

    def _find_split(self) -> Stall | None:
        if not self._has_only_stalls or len(self._long_stalls) != 1:
            return None
        (stall,) = self._long_stalls
        if stall.kind == "cut" or any(node.stopped in self._phase for node in self._nodes):
            return None
        # Keys can move away from a paused node unobserved, but then they get no rivals.
        is_join_harmless = all(
            stall.kind == "pause" and node.started < stall.start and node.name not in stall.names
            for node in self._nodes
            if node.started in self._phase
        )
        is_last = all(each is stall or each.end <= stall.start + 0.1 for each in self._phase.stalls)
        return stall if is_join_harmless and is_last else None

    def _find_survivors(self) -> dict[Life, Turn]:
        # Rooms answer the census. Other keys are called just before it, and booths have stopped.
        probed = {turn.life.key: turn for turn in self._turns if turn.life.key[:4] in _PROBED}
        members = (turn for turn in self._turns if turn.kind == "member")
        return {turn.life: turn for turn in (*members, *probed.values())}

    def violations(self) -> Iterator[str]:
        yield from self._check_census()
        yield from self._check_overlaps()
        yield from self._check_losses()
        for request in self._requests:
            yield from self._check_request(request)
        yield from _check_order([t for t in self._turns if t.request and self._is_safe(t.request)])
        yield from self._check_own_messages()
        yield from self._check_watches()
        yield from self._check_placement()
        yield from self._check_delays()
        yield from self._check_hang()

    def _check_census(self) -> Iterator[str]:
        members = [turn.life.key for turn in self._turns if turn.kind == "member"]
        for key, count in Counter(members).items():
            if count > 1:
                yield f"one process: {key} has {count} at {self._phase.census}"
        # A key answers the census only after its current handler.
        busy = {
            turn.life.key
            for turn in self._turns
            if turn.action == "slow" and turn.time + turn.request.ms / 1000 > self._phase.census
        }
        listed = sorted(self._phase.listed)
        if sorted([*members, *(busy & {*listed} - {*members})]) != listed:
            yield f"group: it has {sorted(members)}, but the keys are {self._phase.listed}"
        for life, turn in self.survivors.items():
            if life not in self.lives:
                yield f"one process: {life} returned after a census without it"
            if not turn.node.is_host:
                yield f"role: {life} runs on {turn.node.name}"

    def _check_overlaps(self) -> Iterator[str]:
        """Check that a key has one life at a time, unless a node has been out of reach for long."""
        last: dict[str, Life] = {}
        for life in () if self._long_stalls else self.lives:
            old = last.get(life.key)
            if old and any(life.started < turn.time <= self._phase.end for turn in old.turns):
                yield f"one process: {life} overlaps with {old.name}"
            last[life.key] = life

    def _check_losses(self) -> Iterator[str]:
        for life in self.lives:
            has_ended = _has_quit(life, self._phase.end)
            is_terminated = any(time in self._phase for time in life.terminations)
            if life in self.survivors:
                if self.split and self.has_stronger_rival(life, must_be_certain=True):
                    yield f"winner: {life} should have lost"
            elif not (is_terminated or self._may_be_lost(life)):
                if not has_ended:
                    yield f"lost state: {life} is gone at {self._phase.census}"
                elif self._is_calm:
                    yield f"terminate: {life} did not run it"

    def _may_be_lost(self, life: Life) -> bool:
        builds = {node.build for node in self._nodes if node.is_host}
        if life.key.startswith("desk") and len(builds) > 1 and self._has_moves:
            return True
        if self._is_connected:
            return self._is_exposed_to_crash(life)
        if self.split:
            return self.has_stronger_rival(life) and not self._is_used_after_settling(life)
        if self._long_stalls or self._crashed or self._has_moves:
            return not self._is_used_after_settling(life)
        return False

    def _is_used_after_settling(self, life: Life) -> bool:
        requests = (turn.request for turn in life.turns if turn.request)
        return any(self._phase.settled < request.time <= self._phase.end for request in requests)

    def _first_host(self, life: Life) -> Node:
        return self._inherited[life].node if life in self._inherited else life.node

    def _hosts_of(self, life: Life) -> list[Node]:
        return [self._first_host(life), *(t.node for t in life.turns if t.time in self._phase)]

    def _is_exposed_to_crash(self, life: Life) -> bool:
        return any(
            life.started <= node.crashed and (node in self._hosts_of(life) or self._receives(node))
            for node in self._crashed
        )

    def _receives(self, crashed: Node) -> bool:
        """Return whether keys may have been moving to a node when it crashed."""
        others = (node for node in self._nodes if node is not crashed)
        return crashed.is_host and (
            crashed.started in self._phase
            or any(node.stopped <= crashed.crashed + _PROMPT for node in others)
        )

    def _side(self, node: Node) -> list[Node]:
        is_inside = node.name in self.split.names
        return [other for other in self._nodes if (other.name in self.split.names) == is_inside]

    def _side_size(self, life: Life) -> int:
        return sum(node.is_host for node in self._side(self._first_host(life)))

    def has_stronger_rival(self, life: Life, *, must_be_certain: bool = False) -> bool:
        """Return whether a life of the same key may have beaten this one when the split healed.

        A rival is not certain if it has stopped by itself, because that may have come first, or if
        it has the same age within the precision of the notes.
        """
        margin = _PRECISION if must_be_certain else -_PRECISION
        strength = self._side_size(life), margin - life.started
        return life.started <= self._phase.settled and any(
            rival.key == life.key
            and rival.started <= self._phase.settled + (0 if must_be_certain else _PROMPT)
            and not any(time < self.split.end for time in rival.terminations)
            and not (must_be_certain and (rival.terminations or _has_quit(rival)))
            and (self._side_size(rival), -rival.started) > strength
            for rival in self.lives
        )

    def _is_safe(self, request: Request) -> bool:
        """Return whether the request must run exactly once, and in its sender's order."""
        if request.time not in self._phase or request.node.crashed in self._phase:
            return False
        # Only keys outlive the graceful stop of their node.
        is_cut_short = request.time >= request.node.stopped and request.finished == inf
        if is_cut_short and request.sender not in self._history.lives:
            return False
        if self._is_calm or request.time > self._phase.settled:
            return True
        lives = [life for life in self.lives if life.key == request.key]
        is_placed = any(life in self._inherited for life in lives)
        return (
            self._is_connected
            and is_placed
            and not any(map(self._is_exposed_to_crash, lives))
            and not any(self._receives(node) for node in self._crashed)
        )

    def _check_request(self, request: Request) -> Iterator[str]:
        is_sender_gone = request.node.exited in self._phase or (
            request.sender in self._history.lives and not self._is_connected
        )
        if request.is_call and request.finished == inf:
            if not is_sender_gone:
                yield f"no outcome: {request}"
        elif request.key == "room-1":
            if request.is_call and self._is_safe(request) and "in init" not in request.error:
                yield f"failed init: {request} had the outcome {request.error!r}"
        elif self._is_safe(request):
            if request.error and not (request.action == "panic" and "panic" in request.error):
                yield f"failed call: {request}: {request.error}"
            elif not request.runs:
                yield f"lost request: {request}"
        elif self._is_connected and request.error.startswith(("Timeout", "NoProcess")):
            yield f"wrong error: {request}: {request.error}"
        elif self.split and self.split.start + TAKEOVER_TIME < request.time:
            yield from self._check_request_on_side(request)

    def _check_request_on_side(self, request: Request) -> Iterator[str]:
        if request.time > self.split.end - _PROMPT:
            return
        if not request.runs and not self._is_behind_slow_handler(request):
            yield f"no takeover: {request} did not run on its side"
        for life in (run.life for run in request.runs if run.life.started < self.split.end):
            if self._first_host(life) not in self._side(request.node):
                yield f"loser's mailbox: {request} ran in {life}"

    def _is_behind_slow_handler(self, request: Request) -> bool:
        return any(
            other.key == request.key and (other.action == "relay" or other.ms > 200 * _PROMPT)
            for other in self._requests
            if other.action not in ("alarm", "guard")
        )

    def _check_own_messages(self) -> Iterator[str]:
        """Check that the timers and monitors of keys fire, and that their messages arrive."""
        arrived = {(each.life, each.version) for each in self._history.emissions}
        for turn in self._turns:
            if turn.action in ("alarm", "guard") and turn.life in self.survivors:
                rings = (ring for ring in turn.life.turns if ring.set_in_version == turn.version)
                is_due = turn.time + turn.request.ms / 1000 < self._phase.census - 0.2
                if is_due and not any(ring.time in self._phase for ring in rings):
                    yield f"timer: the one that {turn.life} set at {turn.time} did not fire"
            elif turn.action == "emit" and self._is_calm:
                has_receiver = turn.request.node.exited > self._phase.end
                if has_receiver and (turn.life, turn.version) not in arrived:
                    yield f"lost message: the one that {turn.life} sent after {turn.time}"

    def _check_watches(self) -> Iterator[str]:
        for name, watch in self._history.watches.items():
            before, after = watch.before.reply, watch.after.reply
            if not (before and after and before[0] == after[0]):
                continue
            life = self._history.lives[before[0]]
            node = watch.before.node
            if life not in self.lives or watch.before.time > self._phase.end:
                continue
            if life in self.survivors:
                # A node that is out of reach cannot know that the state still exists.
                is_excused = self._long_stalls or node.stopped <= watch.fired
                if watch.fired in self._phase and not is_excused:
                    yield f"monitor: {name} fired at {watch.fired}, but {life} continued"
            elif watch.fired > self._phase.end and node.exited > self._phase.end:
                yield f"monitor: {name} did not fire for {life}"

    def _check_placement(self) -> Iterator[str]:
        """Check that hosts take keys once they are ready, and not before."""
        hosts = [node for node in self._nodes if node.is_host and node.exited > self._phase.end]
        if self._is_calm and any(node.ready < self._phase.start for node in hosts):
            for turn in self._turns:
                if turn.time < turn.node.ready:
                    yield f"placement: {turn.life} ran on {turn.node.name} before that was ready"
        used = [turn.node for turn in self._turns if turn.kind == "member"]
        for node in hosts if len(used) >= _KEYS_FOR_EACH_HOST * len(hosts) else ():
            if node not in used and node.ready < self._phase.census - _PROMPT:
                yield f"placement: {node.name} has no key at {self._phase.census}"

    def _check_delays(self) -> Iterator[str]:
        """Check that a request waits only for its own key, if all nodes respond or are down."""
        # A node that loses a peer while it joins may not redial at once, and then waits for 2 s.
        has_cut_join = any(
            0 < crashed.crashed - node.started < _PROMPT
            for crashed in self._crashed
            for node in self._nodes
        )
        limit = _PROMPT + (2 if has_cut_join else 0)
        for request in () if self._phase.stalls or self._phase.resets else self._requests:
            is_late = request.runs and request.runs[0].time > request.time + limit
            if is_late and not self._is_behind_slow_handler(request):
                yield f"delay: {request} ran only at {request.runs[0].time}"

    def _check_hang(self) -> Iterator[str]:
        """Check that a paused node delays no key that neither is on it nor moves."""
        if not self._has_only_stalls or [each.kind for each in self._phase.stalls] != ["pause"]:
            return
        (pause,) = self._phase.stalls
        requests: defaultdict[str, list[Request]] = defaultdict(list)
        for request in self._requests:
            if request.node.name not in pause.names and request.node.exited > self._phase.end:
                requests[request.key].append(request)
        for life, old in self._inherited.items():
            new = self.survivors.get(life)
            if (
                new
                and (new.node, new.pid) == (old.node, old.pid)
                and old.node.name not in pause.names
            ):
                for request in requests[life.key]:
                    is_late = not request.runs or request.runs[0].time > request.time + _PROMPT
                    if is_late and not self._is_behind_slow_handler(request):
                        yield f"hang: {request} waited, although its key was not affected"
