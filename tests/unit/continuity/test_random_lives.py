"""Randomized tests of clustered work.

Under any faults, each waiting caller receives exactly one result, and all nodes converge.
"""

from __future__ import annotations

from collections import Counter
from random import Random

import pytest

from meshrt.continuity.record import COMPLETED
from tests.support.tiers import sampled
from tests.unit.continuity.state_machine_lab import Lab

NAMES = ("a", "b", "c", "d")
KEYS = [f"key {number}" for number in range(6)]


def run_random_steps(lab: Lab, random: Random, steps: int, *, faults: bool) -> None:
    """Run a random sequence of submissions, deliveries, completions and optional faults."""
    for _ in range(steps):
        names = list(lab.ledgers)
        busy = [link for link, messages in lab.links.items() if messages]
        working = [name for name, running in lab.running.items() if running]
        event = random.random()
        if event < 0.5 and busy:
            lab.deliver(*random.choice(busy))
        elif event < 0.65 and working:
            lab.finish(random.choice(working), error=random.choice(["", "", "panic: no"]))
        elif event < 0.8:
            key = random.choice(KEYS)
            # The replication factor is fixed for each key, as with `@cluster(3)`.
            lab.submit(random.choice(names), key, copies=1 + KEYS.index(key) % 3)
        elif event < 0.9:
            lab.request(
                random.choice(names), f"request {random.random()}", copies=random.randint(1, 3)
            )
        elif event < 0.92:
            ledger = lab.ledgers[random.choice(names)]
            key = random.choice(KEYS)
            record = ledger.records.get(("", key))
            attempt = "1/nobody" if record is None else record.attempt_id
            lab.asked(ledger.node, ledger.complete(key, attempt))
        elif faults:
            fault(lab, random)


def fault(lab: Lab, random: Random) -> None:
    """Inject a random crash, restart, partition or partition recovery."""
    names = list(lab.ledgers)
    gone = [name for name in NAMES if name not in names]
    kind = random.randrange(4)
    if kind == 0 and len(names) > 1:
        lab.crash(random.choice(names))
    elif kind == 1 and gone:
        lab.start(random.choice(gone))
    elif kind == 2:
        lab.split(random.sample(names, random.randrange(len(names))))
    elif kind == 3:
        lab.heal()


def check(lab: Lab) -> None:
    """Check the invariants of a quiescent cluster."""
    assert max(lab.started.values(), default=1) == 1, "an attempt was started twice"
    for ticket, name in lab.tickets.items():
        alive = name in lab.ledgers and ticket.startswith(lab.ledgers[name].member + "/")
        got = len(lab.delivered[ticket])
        assert got == 1 or (got == 0 and not alive), f"{got} results for {ticket}"
    for key in KEYS:
        records = {
            name: ledger.records["", key]
            for name, ledger in lab.ledgers.items()
            if ("", key) in ledger.records
        }
        if records:
            (record,) = set(records.values())
            assert record.finished
            assert sorted(records) == sorted(lab.holders(key, record.copies))
    for ledger in lab.ledgers.values():
        assert all(record.finished for record in ledger.records.values())
        assert not ledger._waiting


@pytest.mark.parametrize("seed", sampled(range(200), 4))
def test_invariants_hold_with_random_faults(seed: int) -> None:
    random = Random(seed)
    lab = Lab(NAMES[: random.randint(1, 4)], seed=seed)
    run_random_steps(lab, random, random.randint(5, 250), faults=True)
    lab.heal()
    lab.rest()
    check(lab)


@pytest.mark.parametrize("seed", range(60))
def test_each_submission_runs_once_without_faults(seed: int) -> None:
    random = Random(seed)
    lab = Lab(NAMES, seed=seed)
    lab.deliver_all()
    run_random_steps(lab, random, random.randint(5, 250), faults=False)
    lab.rest()
    check(lab)
    # Failed work can be resubmitted, so count runs per submission instead of per key.
    done = Counter(
        record.key for ledger in lab.ledgers.values() for record in ledger.records.values()
    )
    assert done.keys() >= set(KEYS) & {key for _, key in lab.ledgers["a"].records}
    origins = Counter(attempt.partition("/")[2] for attempt, _ in lab.started)
    assert max(origins.values(), default=1) == 1


@pytest.mark.parametrize("seed", range(60))
def test_work_survives_the_loss_of_any_one_node(seed: int) -> None:
    """One node crashes at a random step, and all accepted work must still complete."""
    random = Random(seed)
    lab = Lab(NAMES, seed=seed)
    lab.deliver_all()
    tickets = {}
    for key in KEYS:
        tickets[lab.submit(random.choice(NAMES), key)] = key
        tickets[lab.request(random.choice(NAMES), f"request for {key}")] = ""
    lost = random.choice(NAMES)
    moment = random.randint(0, 60)
    for step in range(200):
        busy = [link for link, messages in lab.links.items() if messages]
        working = [name for name, running in lab.running.items() if running]
        if step == moment:
            lab.crash(lost)
        elif busy and random.random() < 0.7:
            lab.deliver(*random.choice(busy))
        elif working:
            lab.finish(random.choice(working))
    lab.rest()
    check(lab)
    for ticket, key in tickets.items():
        if lab.tickets[ticket] == lost and not lab.delivered[ticket]:
            continue
        if not key:
            assert lab.tickets[ticket] == lost or lab.outcome(ticket) == "completed"
        elif lab.outcome(ticket) == "accepted":
            for holder in lab.holders(key, 2):
                assert lab.ledgers[holder].records["", key].phase == COMPLETED


@pytest.mark.parametrize("seed", range(60))
def test_poison_work_crashes_a_bounded_number_of_nodes(seed: int) -> None:
    """Work that crashes every node that runs it is attempted at most `copies` times."""
    random = Random(seed)
    lab = Lab("abcdefgh", seed=seed)
    lab.deliver_all()
    copies = random.randint(1, 3)
    if random.random() < 0.5:
        lab.submit("a", "poison", copies=copies)
    else:
        lab.request("a", "poison", copies=copies)
    while True:
        working = [name for name, running in lab.running.items() if running]
        busy = [link for link, messages in lab.links.items() if messages]
        if working and (not busy or random.random() < 0.3):
            lab.crash(random.choice(working))
        elif busy:
            lab.deliver(*random.choice(busy))
        else:
            break
    assert len(lab.ledgers) >= 8 - copies
