"""The commits of paged states in a simulated cluster: rollbacks, pauses, limits and faults."""

from random import Random

import pytest

from meshrt.cluster.terms.stored import decode_state, encode_state
from meshrt.durable.entities.pages import layout, limits, plan, reading
from meshrt.durable.entities.rules import activation
from meshrt.durable.entities.rules.protocol import OK, PANICKED, REFUSED, UNKNOWN
from meshrt.durable.store.interface import INTERNAL_PREFIX, REWRITE, StoreUnavailable, encode_key
from meshrt.process.core.held_effects import HeldEffects
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.panic import Panic
from tests.unit.durable.entities.entity_cluster import LOCKED, Cluster, behaviour, complete

LOG = ("Log", "a")
OTHER = ("Log", "b")
INTERNAL = (f"{INTERNAL_PREFIX}Log", "a")
FIRST = List.of(), Map({key: List.of("x" * 100) for key in range(90)})


def edited(state, number):
    """Return a state that records `number`, and whose map changes in each possible way."""
    history, table = state
    key = number * 7 % 5
    table = table.delete(5 + number * 11 % 90).put(5 + number * 13 % 90, List.of("y" * 100))
    return history.append(number), table.put(key, table[key].append("z" * 300))


def fill(_turn, state, count):
    return (state[0], state[1].put(-1, List.adopt(["x" * 100] * count))), None


def spoil(_turn, state, number):
    history, table = edited(state, number)
    return (history, table.put(99, List.of("\ud800"))), None


def crash(_turn, state, number):
    edited(state, number)
    raise Panic("failed")


def erase(turn, state, _number):
    turn.delete()
    return state, None


def announce(turn, state, count):
    """Act like `fill` with a cast to a key."""
    turn.held = HeldEffects()
    return fill(turn, state, count)


def log_type(name="Log"):
    return behaviour(
        name,
        FIRST,
        edit=lambda _turn, state, number: (edited(state, number), None),
        replace=lambda _turn, _state, value: (value, None),
        **{each.__name__: each for each in (fill, spoil, crash, erase, announce)},
    )


@pytest.fixture
def cluster(few_shards):
    simulated = Cluster(log_type(), log_type(INTERNAL[0]))
    yield simulated
    simulated.close()


@pytest.fixture
def node(cluster):
    node = cluster.start("n1")
    assert ask(node, "edit", 0) == OK
    return node


def ask(node, handler, *arguments, target=LOG):
    return node.cluster.outcome(node.call(target, handler, *arguments))[0]


def pages(cluster, target=LOG):
    key = encode_key(target[1]).hex()
    where = f"type = '{target[0]}' AND key = x'{key}'"
    return dict(cluster.select(f"SELECT position, data FROM _mesh_store_journal WHERE {where}"))


def root(cluster, target=LOG):
    rows = complete(cluster.store.load([(target[0], encode_key(target[1]))], [])).states
    return rows[0].state if rows else None


def stored(cluster, target=LOG):
    """Return the committed state or None. Every stored page must belong to it."""
    data = root(cluster, target)
    if rows := pages(cluster, target):
        return reading.read(data, rows).value
    return data and decode_state(data)


def commits(node):
    """Return a list that receives the node's further commits."""
    found = []
    node.store.loses_answer = lambda name, *rest: name == "commit" and found.append(rest[0])
    return found


def test_commit_of_an_edit_has_only_the_changed_pages(node):
    assert ask(node, "fill", 5000) == OK
    found = commits(node)
    assert ask(node, "edit", 1) == OK
    assert 0 < sum(len(commit.pages) for commit in found) < 8


def test_state_that_becomes_small_gets_a_plain_row_again(cluster, node):
    assert pages(cluster)
    for count in (75, 70):
        assert ask(node, "replace", (List.adopt(["x" * 100] * count), Map())) == OK
    assert (root(cluster), pages(cluster)) == (encode_state(stored(cluster)), {})


def test_large_row_of_an_earlier_release_gets_pages_at_its_next_change(cluster, node, monkeypatch):
    with monkeypatch.context() as earlier:
        earlier.setattr(activation, "encode_small", encode_state)
        assert ask(node, "fill", 9000, target=OTHER) == OK
    state = stored(cluster, OTHER)
    assert pages(cluster, OTHER) == {}
    node.kill()
    assert ask(cluster.start("n2"), "edit", 1, target=OTHER) == OK
    assert len(root(cluster, OTHER)) < 100
    assert stored(cluster, OTHER) == edited(state, 1)


def test_state_of_the_runtime_has_no_pages(cluster, node):
    assert ask(node, "fill", 5000, target=INTERNAL) == OK
    assert pages(cluster, INTERNAL) == {}
    assert ask(node, "fill", 11_000, target=INTERNAL) == PANICKED


def test_other_entities_commit_while_a_large_change_is_planned(cluster, node, monkeypatch):
    assert ask(node, "edit", 0, target=OTHER) == OK
    monkeypatch.setattr(layout, "_STEP", 400)
    large = node.call(LOG, "fill", 30_000)
    cluster.until(lambda: node.host.owner.entities["Log", b"sa"].is_planning)
    later = node.call(LOG, "edit", 1)
    assert ask(node, "edit", 1, target=OTHER) == OK
    assert (large.status, node.host.owner.entities["Log", b"sa"].finished[1:]) == (None, [])
    assert cluster.outcome(large)[0] == cluster.outcome(later)[0] == OK
    assert len(stored(cluster)[1][-1]) == 30_000


@pytest.mark.parametrize("step", [100, 4096])
def test_only_the_turns_above_the_limit_fail(cluster, node, step, monkeypatch):
    monkeypatch.setattr(layout, "_STEP", step)
    for module in (layout, limits, plan):
        monkeypatch.setattr(module, "MAX_STATE", 200_000)
    requests = [("edit", 1), ("fill", 1000), ("fill", 2000), ("edit", 2)] + [("fill", 9000)] * 30
    calls = [node.call(LOG, *request) for request in requests]
    assert [cluster.outcome(call)[0] for call in calls] == [OK, OK, PANICKED, OK] + [PANICKED] * 30
    assert "the limit is 200000" in cluster.outcome(calls[2])[1]
    # Each failure would otherwise repeat all later turns.
    assert len(node.started) < 3 * len(calls)
    history, table = stored(cluster)
    assert (history, len(table[-1])) == ([0, 1, 2], 1000)


@pytest.mark.parametrize("count", [10, 30_000])
def test_casts_to_keys_are_released_before_the_next_turn(cluster, node, count):
    owner = node.host.owner
    seen = []
    node.holds = lambda _turn: seen.append(len(owner.releasable))
    calls = [node.call(LOG, "announce", count), node.call(LOG, "edit", 1)]
    assert [cluster.outcome(call)[0] for call in calls] == [OK, OK]
    assert seen == [0, 1]


def test_casts_to_keys_are_dropped_if_the_state_is_too_large(node, monkeypatch):
    monkeypatch.setattr(layout, "MAX_STATE", 200_000)
    assert ask(node, "announce", 10_000) == PANICKED
    assert not node.host.owner.releasable


def test_deletion_and_a_new_state_in_one_commit_share_no_page(cluster, node):
    before = pages(cluster)
    found = commits(node)
    calls = [node.call(LOG, "erase", 0), node.call(LOG, "edit", 5)]
    assert [cluster.outcome(call)[0] for call in calls] == [OK, OK]
    (commit,) = (commit for commit in found if commit.states)
    assert commit.cleared and not commit.dropped_pages
    assert not before.keys() & pages(cluster).keys()
    assert stored(cluster) == edited(FIRST, 5)


def test_refused_first_state_leaves_no_page(cluster, node):
    node.store.reject("commit", lambda commit: commit.pages)
    assert ask(node, "edit", 1, target=OTHER) == REFUSED
    node.store.repair()
    assert ask(node, "replace", 7, target=OTHER) == OK
    assert (stored(cluster, OTHER), pages(cluster, OTHER)) == (7, {})


def test_upgrade_by_an_operator_writes_every_page(cluster, node):
    before = pages(cluster)
    assert ask(node, REWRITE) == OK
    assert not before.keys() & pages(cluster).keys()
    assert stored(cluster) == edited(FIRST, 0)


class Story:
    """Random requests and faults on three nodes. Each stored state must follow from its history."""

    def __init__(self, seed):
        self.cluster = Cluster(log_type(), seed=seed, max_entities=1 + seed % 3)
        self.random = Random(seed)
        self.calls = []
        self.locked_until = 0.0
        self.models = {(): FIRST}
        for name in ("n1", "n2", "n3"):
            self.start(name)

    def start(self, name):
        node = self.cluster.start(name)
        node.store.fault = self.fault
        node.store.loses_answer = lambda *_: self.random.random() < 0.02
        node.holds = lambda _turn: self.random.random() < 0.3

    def fault(self, name, *arguments):
        if name == "commit" and arguments[0].pages and self.cluster.now < self.locked_until:
            return LOCKED
        return StoreUnavailable("outage") if self.random.random() < 0.03 else None

    def step(self):
        random = self.random
        node = random.choice([*self.cluster.nodes.values()])
        chance = random.random()
        if chance < 0.004:
            node.kill()
            self.start(node.name)
        elif chance < 0.008:
            self.locked_until = self.cluster.now + random.choice((0.1, 1.5))
        elif chance < 0.3:
            handler = random.choices(("edit", "spoil", "crash", "erase"), (20, 2, 2, 1))[0]
            target = random.choice((LOG, OTHER))
            self.calls.append((target, handler, node.call(target, handler, len(self.calls))))
        self.cluster.tick()

    def model(self, history):
        if history not in self.models:
            self.models[history] = edited(self.model(history[:-1]), history[-1])
        return self.models[history]

    def histories(self):
        """Check the stored states, and return the numbers of their edits."""
        numbers = []
        for target in (LOG, OTHER):
            if state := stored(self.cluster, target):
                assert encode_state(state) == encode_state(self.model(tuple(state[0])))
                numbers += state[0]
        return numbers


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_stored_pages_always_form_a_committed_state(seed, few_shards, monkeypatch):
    monkeypatch.setattr(layout, "_STEP", (20, 4096)[seed % 2])
    story = Story(seed)
    for number in range(600):
        story.step()
        if number % 10 == 0:
            story.histories()
    story.cluster.run(3)
    numbers = story.histories()
    story.cluster.close()
    assert len(set(numbers)) == len(numbers)
    outcomes = [(handler, call.status) for _, handler, call in story.calls]
    assert {outcomes[number] for number in numbers} <= {("edit", s) for s in (OK, UNKNOWN, None)}
    assert outcomes.count(("edit", OK)) > 30
