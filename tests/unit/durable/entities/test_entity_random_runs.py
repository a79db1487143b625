"""Random runs of a simulated cluster of entities under combined faults."""

from collections import Counter
from random import Random
from typing import Any

import pytest

from meshrt.cluster.terms.stored import decode_term
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.protocol import OK, UNKNOWN
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.interface import (
    StoreUnavailable,
)
from meshrt.values.panic import Panic
from tests.support.tiers import sampled_seeds
from tests.unit.durable.entities.entity_box import (
    HANDLERS,
)
from tests.unit.durable.entities.entity_cluster import LOCKED, Cluster, behaviour, cast

pytestmark = pytest.mark.slow

KEYS = "abcdef"


def relay(turn: Turn, state: Any, number: int, receiver: str) -> Any:
    """Record a call, and cast its number together with the sender's position in its own history."""
    cast(turn, ("Box", receiver), "accept", ("cast", number, turn.key, len(state)))
    return (*state, ("call", number)), None


def accept(turn: Turn, state: Any, item: Any) -> Any:
    """Record a cast. Every ninth fails in its first attempt."""
    assert turn.message is not None
    if item[1] % 9 == 0 and not turn.message.attempts:
        raise Panic("a passing failure")
    return (*state, item), None


class Run:
    """The workload and the faults of one seed."""

    def __init__(self, seed: int) -> None:
        self.cluster = Cluster(
            behaviour("Box", (), relay=relay, accept=accept, **HANDLERS),
            seed=seed,
            max_entities=3,
        )
        self.random = Random(seed)
        self.calls: list[Call] = []
        self.discarded: set[int] = set()
        self.locked_until = dict.fromkeys(KEYS, 0.0)
        self.finish_at: dict[Turn, float] = {}
        for name in ("n1", "n2", "n3"):
            self.start(name)

    def start(self, name: str) -> None:
        node, random = self.cluster.start(name), self.random
        node.holds, node.store.fault = self.holds, self.fault
        node.store.loses_answer = lambda *_: random.random() < 0.03
        node.loses_hints = random.random() < 0.3

    def holds(self, turn: Turn) -> bool:
        duration = self.random.choice([0] * 12 + [0.03, 0.03, 0.5])
        return self.cluster.now < self.finish_at.setdefault(turn, self.cluster.now + duration)

    def fault(self, name: str, *arguments: Any) -> StoreUnavailable | None:
        keys = [row.key[1:].decode() for row in arguments[0].states] if name == "commit" else []
        is_locked = any(self.cluster.now < self.locked_until[key] for key in keys)
        return LOCKED if is_locked or self.random.random() < 0.03 else None

    def step(self) -> None:
        cluster, random = self.cluster, self.random
        node, draw = random.choice(list(cluster.nodes.values())), random.random()
        if node.writer.has_left or draw < 0.005:
            node.kill()
            self.start(node.name)
        elif draw < 0.013:
            node.begin_leaving()
            node.host.is_closed = bool(node.host.membership.me.id)
        elif draw < 0.03:
            node.host.owner.abandon_departing(cluster.now)
        elif draw < 0.04:
            cluster.connect(*random.sample(list(cluster.nodes), 2))
        elif draw < 0.05:
            self.locked_until[random.choice(KEYS)] = cluster.now + random.choice([0.1, 0.3, 1.6])
        elif draw < 0.08 and (messages := cluster.messages("id, arguments")):
            id_, arguments = random.choice(messages)
            cluster.select(f"DELETE FROM _mesh_store_messages WHERE id = {id_}")
            self.discarded.add(decode_term(arguments)[0][1])
        elif draw < 0.6:
            number, (sender, receiver) = len(self.calls), random.choices(KEYS, k=2)
            id_ = random.choice([None, str(number).encode()])
            self.calls.append(node.call(("Box", sender), "relay", number, receiver, id=id_))
        cluster.tick()

    def finish(self) -> None:
        for node in list(self.cluster.nodes.values()):
            if node.host.membership.me.leaving:
                node.kill()
                self.cluster.start(node.name)
            node.store.repair()
            node.release_turns()
        self.cluster.settle()


@pytest.mark.usefixtures("few_shards")
@pytest.mark.parametrize("seed", sampled_seeds(range(36), 36))
def test_effects_happen_once_and_in_order_under_combined_faults(seed: int) -> None:
    run = Run(seed)
    for _ in range(400):
        run.step()
    run.finish()
    histories = [run.cluster.stored(("Box", key)) or () for key in KEYS]
    run.cluster.close()
    effects = Counter(item[:2] for history in histories for item in history)
    assert set(effects.values()) == {1}
    for number, call in enumerate(run.calls):
        has_run = ("call", number) in effects
        assert call.status in (None, UNKNOWN) or has_run == (call.status == OK)
        assert (("cast", number) in effects) == (has_run and number not in run.discarded)
    for history in histories:
        casts = [item for item in history if item[0] == "cast"]
        for sender in KEYS:
            positions = [position for _, _, key, position in casts if key == sender]
            assert positions == sorted(positions)
