"""The guarantees of sharded services, as checks of a `History`.

The model knows nothing of shards, rounds or views. Some guarantees hold always. The others depend
on the faults of a phase, which ends with a census of a cluster that has settled:

* Joins, graceful stops and short stalls excuse nothing.
* A crash excuses the keys that may have been on the node or on their way to it.
* A reset excuses the requests that are in flight, but no loss of state, even while keys move. The
  scripts let the two nodes reconnect within 2 seconds, or keep a third one connected to both.
* A single long pause or partition excuses the loss of a life only if a rival wins against it. A
  rival that only a watcher has used wins against no life that has changed.
* Any other mix of faults excuses the requests until the last connection has been restored. It
  excuses the loss of a life that has a rival, or that a host may have taken with it when it exited.
* A crash or a long stall excuses a second copy of a life, whose sender cannot know that it arrived.

`groups`, `links` and `builds` have the guarantees of those subjects.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import accumulate, pairwise
from math import inf

from tests.sharding_model import builds, groups, links
from tests.sharding_model.facts import (
    KEYS_FOR_EACH_HOST,
    PRECISION,
    PROMPT,
    TAKEOVER_TIME,
    Facts,
    is_long,
)
from tests.sharding_model.history import History, Life, Node, Request, Turn

_IDLE_TIME = 0.04
# The actions that set a timer or a monitor, or start a worker, and those that get a later reply.
_RINGING = ("alarm", "guard", "work")
_DEFERRED = ("later", "park")


def violations(history: History) -> list[str]:
    """Return a description of each violated guarantee."""
    if not history.phases:
        return ["the run has no census"]
    found = [*_check_requests(history), *_check_emissions(history)]
    for life in history.lives.values():
        found += _check_life(life)
        found += _check_terminations(history, life)
    if len({life.pid for life in history.lives.values()}) < len(history.lives):
        found.append("pid: two lives have the same one")
    for rules in _PhaseRules.of(history):
        found += rules.violations()
        for subject in groups, links, builds:
            found += subject.violations(rules)
    return found


def coverage(history: History) -> Counter[str]:
    """Count the situations that a run has reached, to show that the checks are not vacuous."""
    counts = Counter(requests=len(history.requests))
    for life in history.lives.values():
        for old, new in pairwise(life.turns):
            counts["moves"] += old.node is not new.node
            counts["moves between builds"] += old.node.build != new.node.build
            if old.node is not new.node:
                counts["moves after a panic"] += old.action == "panic"
                counts["moves with a child"] += life.key.startswith("den")
                if new.request and new.request.time < old.node.exited:
                    counts["publications after a move"] += new.request.is_publication
                    counts["messages after a move"] += new.request.target is not None
            if 0 <= new.set_in_version < len(life.commits):
                counts["timers that moved"] += life.commits[new.set_in_version].node is not new.node
        for turn in life.turns:
            if turn.action in _DEFERRED and turn.request.reply:
                during = (t for t in life.turns if turn.time < t.time < turn.request.finished)
                counts["open calls that moved"] += any(t.node is not turn.node for t in during)
    counts["unready nodes"] = sum(node.unready > -inf for node in history.nodes)
    counts["fired monitors"] = sum(watch.fired < inf for watch in history.watches.values())
    counts["failed calls"] = sum(bool(request.error) for request in history.requests.values())
    for rules in _PhaseRules.of(history):
        counts["second copies"] += sum(bool(life.abandoned) for life in rules.lives)
        counts["faults in a move"] += rules.phase.aimed_faults
        counts["rivals of a watcher"] += sum(
            not life.turns and life.key in rules.phase.pages for life in rules.lives
        )
        counts["blocked keys"] += len(rules.blocked)
        if rules.split:
            counts["conflicts"] += sum(map(rules.has_stronger_rival, rules.lives))
    return counts


def _check_requests(history: History) -> Iterator[str]:
    for request in history.requests.values():
        lives = {run.life for run in request.runs}
        if len(request.runs) > (len(lives) if request.is_publication else 1):
            yield f"repeat: {request} ran {len(request.runs)} times"
        if not request.is_publication and any(life.key != request.key for life in lives):
            yield f"wrong key: {request} ran in another key"
        if request.target and lives - {request.target}:
            yield f"pid: {request} ran in another life"
        answers = [(run.life.name, run.version) for run in request.runs if run.action != "panic"]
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
    if any(turn.pid != life.pid for turn in life.turns):
        yield f"pid: that of {life} has changed"
    runs = [turn for turn in life.turns if turn.request]
    yield from _check_order([turn for turn in runs if turn.request.is_publication])
    # The requests of a node that is still joining wait for it, but its publications do not.
    yield from _check_order(
        [t for t in runs if not t.request.is_publication or t.request.node.passed < t.request.time]
    )
    if any(turn.action == "stop" for turn in life.turns[:-1]):
        yield f"stop: {life} continued after its stop"
    rings = [turn for turn in life.turns if turn.kind == "ring"]
    fired = [(turn.kind, turn.set_in_version) for turn in life.turns if turn.set_in_version >= 0]
    if len({*fired}) < len(fired):
        yield f"timer: one of {life} fired twice"
    for ring in rings:
        cause = life.commits[ring.set_in_version] if ring.set_in_version < ring.version else ring
        if cause.action not in _RINGING:
            yield f"timer: {life} got the timer of another life at {ring.time}"
        elif (
            cause.action == "alarm" and ring.time < cause.time + cause.request.ms / 1000 - PRECISION
        ):
            yield f"timer: one of {life} fired early, at {ring.time}"


def _check_terminations(history: History, life: Life) -> Iterator[str]:
    last = life.turns[-1].time if life.turns else life.started
    # The idle time counts from the arrival of a request, which can be long before its handler.
    used = max((turn.request.time for turn in life.turns if turn.request), default=life.started)
    for time in life.terminations:
        is_idle = life.key.startswith("booth") and time - used >= _IDLE_TIME - PRECISION
        has_quit = any(turn.action == "stop" for turn in life.turns + life.abandoned)
        has_cause = is_idle or has_quit or _may_be_stranded(history, time)
        # The other copy of a life that a stranded host has restored may continue.
        is_final = time >= last and len(life.terminations) == 1
        if not has_cause or not (is_final or _is_partitioned(history, time)):
            yield f"terminate: {life} ran it at {time}"


def _may_be_stranded(history: History, time: float) -> bool:
    """Return whether a host may be stopping at `time` without a connection to another one."""
    (phase,) = (phase for phase in history.phases if time in phase)
    is_cut_off = bool(phase.resets) or any(map(is_long, phase.stalls))
    return is_cut_off and any(node.stopped <= time <= node.exited for node in history.nodes)


def _is_partitioned(history: History, time: float) -> bool:
    return any(time in phase and any(map(is_long, phase.stalls)) for phase in history.phases)


def _check_order(turns: list[Turn]) -> Iterator[str]:
    last: dict[tuple[str, str], int] = {}
    for turn in turns:
        request = turn.request
        if last.get((request.sender, turn.life.key), -1) > request.number:
            yield f"order: {request} ran after a later one in {turn.life}"
        last[request.sender, turn.life.key] = request.number


class _PhaseRules(Facts):
    """The guarantees of states, requests and monitors that depend on the faults of one phase."""

    def violations(self) -> Iterator[str]:
        yield from self._check_census()
        yield from self._check_overlaps()
        yield from self._check_losses()
        yield from self._check_copies()
        for request in self.requests:
            yield from self._check_request(request)
        runs = (turn for turn in self.turns if turn.request and not turn.request.is_publication)
        yield from _check_order([turn for turn in runs if self._is_safe(turn.request)])
        yield from self._check_starts()
        yield from self._check_own_messages()
        yield from self._check_work()
        yield from self._check_watches()
        yield from self._check_placement()
        yield from self._check_delays()
        yield from self._check_hang()

    def _check_census(self) -> Iterator[str]:
        members = [turn.life.key for turn in self.turns if turn.kind == "member"]
        for key, count in Counter(members).items():
            if count > 1:
                yield f"one process: {key} has {count} at {self.phase.census}"
        # A key answers the census only after its current handler.
        busy = {
            turn.life.key
            for turn in self.turns
            if turn.action == "slow" and turn.time + turn.request.ms / 1000 > self.phase.census
        }
        listed = sorted(self.phase.listed)
        if sorted([*members, *(busy & {*listed} - {*members})]) != listed:
            yield f"group: it has {sorted(members)}, but the keys are {self.phase.listed}"
        for life, turn in self.survivors.items():
            if life not in self.lives:
                yield f"one process: {life} returned after a census without it"
            if not turn.node.is_host:
                yield f"role: {life} runs on {turn.node.name}"

    def _check_overlaps(self) -> Iterator[str]:
        """Check that a key has one life at a time, unless a node has been out of reach for long."""
        last: dict[str, Life] = {}
        for life in () if self.long_stalls else self.lives:
            old = last.get(life.key)
            if old and any(life.started < turn.time <= self.phase.end for turn in old.turns):
                yield f"one process: {life} overlaps with {old.name}"
            last[life.key] = life

    def _check_losses(self) -> Iterator[str]:
        for life in self.lives:
            has_ended = life.has_quit(self.phase.end)
            is_terminated = any(time in self.phase for time in life.terminations)
            if life in self.survivors:
                if self.split and self.has_stronger_rival(life, must_be_certain=True):
                    yield f"winner: {life} should have lost"
            elif not (is_terminated or life in self.hidden or self._may_be_lost(life)):
                if not has_ended:
                    yield f"lost state: {life} is gone at {self.phase.census}"
                elif self.is_calm:
                    yield f"terminate: {life} did not run it"

    def _check_copies(self) -> Iterator[str]:
        """Check that a life has a second copy only after the loss of a host."""
        for turn in self.turns:
            if turn in turn.life.abandoned and not (self.long_stalls or turn.node in self.crashed):
                yield f"continuity: {turn.life} has lost its turn of {turn.time}"

    def _may_be_lost(self, life: Life) -> bool:
        if self.is_connected:
            return self._is_exposed_to_crash(life)
        if self.split:
            return self.has_stronger_rival(life) and not self._is_used_after_settling(life)
        if not self.long_stalls:
            return self._is_exposed_to_crash(life)
        has_cause = self._may_have_rival(life) or self._may_exit_with_a_host(life)
        return has_cause and not self._is_used_after_settling(life)

    def _may_have_rival(self, life: Life) -> bool:
        end = self.phase.settled + PROMPT
        return any(
            rival.key == life.key
            and rival is not life
            and (rival.may_have_changed(end) or not life.has_changed(self.phase.start))
            for rival in self.lives
        )

    def _may_exit_with_a_host(self, life: Life) -> bool:
        """Return whether a host has crashed, or has stopped while it may have been cut off."""
        hosts = (node for node in self.nodes if node.is_host or node.ready == inf)
        return any(node.exited in self.phase and life.started <= node.exited for node in hosts)

    def _is_used_after_settling(self, life: Life) -> bool:
        requests = (turn.request for turn in life.turns if turn.request)
        return any(self.phase.settled < request.time <= self.phase.end for request in requests)

    def _first_host(self, life: Life) -> Node:
        return self.inherited[life].node if life in self.inherited else life.node

    def _hosts_of(self, life: Life) -> list[Node]:
        return [self._first_host(life), *(t.node for t in life.turns if t.time in self.phase)]

    def _is_exposed_to_crash(self, life: Life) -> bool:
        return any(
            life.started <= node.crashed and (node in self._hosts_of(life) or self.receives(node))
            for node in self.crashed
        )

    def _side(self, node: Node) -> list[Node]:
        is_inside = node.name in self.split.names
        return [other for other in self.nodes if (other.name in self.split.names) == is_inside]

    def _side_size(self, life: Life) -> int:
        return sum(node.is_host for node in self._side(self._first_host(life)))

    def has_stronger_rival(self, life: Life, *, must_be_certain: bool = False) -> bool:
        """Return whether a life of the same key may have beaten this one when the split healed.

        A rival is not certain if it has stopped by itself, because that may have come first, or if
        it has the same age within the precision of the notes.
        """
        margin = PRECISION if must_be_certain else -PRECISION
        strength = self._has_changed(life, not must_be_certain), self._side_size(life)
        return life.started <= self.phase.settled and any(
            rival.key == life.key
            and rival is not life
            and rival.started <= self.phase.settled + (0 if must_be_certain else PROMPT)
            and not any(time < self.split.end for time in rival.terminations)
            and not (must_be_certain and (rival.terminations or rival.has_quit()))
            and (self._has_changed(rival, must_be_certain), self._side_size(rival), -rival.started)
            > (*strength, margin - life.started)
            for rival in self.lives
        )

    def _has_changed(self, life: Life, must_be_certain: bool) -> bool:
        """Return whether a life had changed when the split healed."""
        if must_be_certain:
            return life.has_changed(self.split.end)
        return life.may_have_changed(self.phase.settled + PROMPT)

    def _is_safe(self, request: Request) -> bool:
        """Return whether the request must run exactly once, and in its sender's order."""
        if not self.is_attached(request) or builds.may_be_blocked(self, request.key):
            return False
        if request.target and request.target not in self.survivors:
            return False
        if self.is_calm or request.time > self.phase.settled:
            return True
        lives = [life for life in self.lives if life.key == request.key]
        is_placed = any(life in self.inherited for life in lives)
        return (
            self.is_connected
            and is_placed
            and not any(map(self._is_exposed_to_crash, lives))
            and not any(self.receives(node) for node in self.crashed)
        )

    def _check_request(self, request: Request) -> Iterator[str]:
        is_sender_gone = request.node.exited in self.phase or (
            request.sender in self.history.lives and not self.is_connected
        )
        if request.is_call and request.finished == inf:
            if not is_sender_gone:
                yield f"no outcome: {request}"
        elif request.key == "room-1":
            is_refused = request.error.startswith("Refused") and "in init" in request.error
            if request.is_call and self._is_safe(request) and not is_refused:
                yield f"failed init: {request} had the outcome {request.error!r}"
        elif self._is_safe(request):
            if request.error and not self._is_failure_planned(request):
                yield f"failed call: {request}: {request.error}"
            elif not request.runs:
                yield f"lost request: {request}"
        elif self.is_connected and request.error.startswith(("Timeout", "NoProcess")):
            yield f"wrong error: {request}: {request.error}"
        elif self.split and self.split.start + TAKEOVER_TIME < request.time:
            yield from self._check_request_on_side(request)

    def _is_failure_planned(self, request: Request) -> bool:
        """Return whether a call has panicked, or was open when its key stopped."""
        if request.action == "panic":
            return request.error.startswith("Crashed") and "planned panic" in request.error
        is_stopped = any(run.life.has_quit(request.finished) for run in request.runs)
        return request.action in _DEFERRED and is_stopped and "Timeout" not in request.error

    def _check_starts(self) -> Iterator[str]:
        """Check that only a call, a cast, a watcher or `Room.monitor` starts a key."""
        causes = {each.key for each in self.requests if each.target is None} | self.phase.pages
        for life in self.lives:
            if life.started in self.phase and life.key not in causes:
                yield f"start: {life} has no request"

    def _check_request_on_side(self, request: Request) -> Iterator[str]:
        if request.time > self.split.end - PROMPT or request.target:
            return
        if not any(node.is_host for node in self._side(request.node)):
            return
        if not request.runs and not self._is_behind_slow_handler(request):
            yield f"no takeover: {request} did not run on its side"
        for life in (run.life for run in request.runs if run.life.started < self.split.end):
            if self._first_host(life) not in self._side(request.node):
                yield f"loser's mailbox: {request} ran in {life}"

    def _is_behind_slow_handler(self, request: Request) -> bool:
        return any(
            other.key == request.key and (other.action in ("relay", "kill") or other.ms > 200)
            for other in self.requests
            if other.action not in (*_RINGING, *_DEFERRED)
        )

    def _check_own_messages(self) -> Iterator[str]:
        """Check that the timers and monitors of keys fire, and that their messages arrive."""
        arrived = {(each.life, each.version) for each in self.history.emissions}
        for turn in self.turns:
            if turn.action in ("alarm", "guard") and turn.life in self.survivors:
                rings = (ring for ring in turn.life.turns if ring.set_in_version == turn.version)
                is_due = turn.time + turn.request.ms / 1000 < self.phase.census - 0.2
                if is_due and not any(ring.time in self.phase for ring in rings):
                    yield f"timer: the one that {turn.life} set at {turn.time} did not fire"
            elif turn.action == "emit" and self.is_calm:
                has_receiver = turn.request.node.exited > self.phase.end
                if has_receiver and (turn.life, turn.version) not in arrived:
                    yield f"lost message: the one that {turn.life} sent after {turn.time}"

    def _check_work(self) -> Iterator[str]:
        """Check that a key gets the result of its unlinked worker, and then the worker's exit."""
        for turn in self.turns:
            if turn.action == "work" and turn.life in self.survivors:
                kinds = [t.kind for t in turn.life.turns if t.set_in_version == turn.version]
                if kinds != ["ring", "done"] and (self.is_calm or "done" not in kinds):
                    yield f"work: {turn.life} got {kinds} for that of {turn.time}"

    def _check_watches(self) -> Iterator[str]:
        for name, watch in self.history.watches.items():
            life, node = watch.life, watch.node
            if life is None or watch.time > self.phase.end:
                continue
            if life in self.survivors:
                # A node that is out of reach cannot know that the state still exists.
                is_excused = self.long_stalls or node.stopped <= watch.fired
                if watch.fired in self.phase and not is_excused:
                    yield f"monitor: {name} fired at {watch.fired}, but {life} continued"
            elif watch.fired > self.phase.end and node.exited > self.phase.end:
                yield f"monitor: {name} did not fire for {life}"

    def _check_placement(self) -> Iterator[str]:
        """Check that hosts take keys once they are ready, and not before."""
        hosts = [node for node in self.nodes if node.is_host and node.exited > self.phase.end]
        hosts = [node for node in hosts if node.unready < self.phase.census]
        if self.is_calm and any(node.ready < self.phase.start for node in hosts):
            for turn in self.turns:
                if turn.time < turn.node.ready:
                    yield f"placement: {turn.life} ran on {turn.node.name} before that was ready"
        used = [turn.node for turn in self.turns if turn.kind == "member"]
        for node in hosts if len(used) >= KEYS_FOR_EACH_HOST * len(hosts) else ():
            if node not in used and node.ready < self.phase.census - PROMPT:
                yield f"placement: {node.name} has no key at {self.phase.census}"

    def _check_delays(self) -> Iterator[str]:
        """Check that a request waits only for its own key, if all nodes respond or are down.

        A stop then waits only for the handlers and the workers.
        """
        # A node that loses a peer while it joins may not redial at once, and then waits for 2 s.
        has_cut_join = any(
            0 < crashed.crashed - node.started < PROMPT
            for crashed in self.crashed
            for node in self.nodes
        )
        limit = PROMPT + (2 if has_cut_join else 0)
        # A node that cannot reach a member from its start on delays only its own requests.
        outsiders = [node for node in self.nodes if self.is_calm and self._is_outsider(node)]
        if self.phase.resets or (self.phase.stalls and not outsiders):
            return
        for request in self.requests:
            is_late = request.runs and request.runs[0].time > request.time + limit
            is_excused = request.node in outsiders or builds.may_be_blocked(self, request.key)
            if is_late and not (is_excused or self._is_behind_slow_handler(request)):
                yield f"delay: {request} ran only at {request.runs[0].time}"
        if self.is_calm and not any(each.ms > 300 for each in self.requests):
            for node in self.nodes:
                if node.stopped in self.phase and node.exited > node.stopped + PROMPT:
                    yield f"delay: {node} exited only at {node.exited}"

    def _is_outsider(self, node: Node) -> bool:
        """Return whether all stalls concern `node`, and lie within one that began at its start."""
        stalls = self.phase.stalls
        return (
            bool(stalls)
            and 0 <= stalls[0].start - node.started < PRECISION
            and all(node.name in each.names and each.end <= stalls[0].end for each in stalls)
        )

    def _check_hang(self) -> Iterator[str]:
        """Check that a paused node delays no key that neither is on it nor moves."""
        if not (self.has_only_stalls and self.phase.stalls):
            return
        *earlier, pause = self.phase.stalls
        if pause.kind != "pause" or any(is_long(e) or e.end > pause.start + 0.1 for e in earlier):
            return
        if any(builds.may_return_keys(self, node) for node in self.nodes):
            return
        requests: defaultdict[str, list[Request]] = defaultdict(list)
        for request in self.requests:
            node = request.node
            is_running = node.name not in pause.names and node.exited > self.phase.end
            if is_running and all(each.end < request.time for each in earlier):
                requests[request.key].append(request)
        for life, old in self.inherited.items():
            new = self.survivors.get(life)
            if new and new.node is old.node and old.node.name not in pause.names:
                for request in (each for each in requests[life.key] if each.target in (None, life)):
                    is_late = not request.runs or request.runs[0].time > request.time + PROMPT
                    if is_late and not self._is_behind_slow_handler(request):
                        yield f"hang: {request} waited, although its key was not affected"
