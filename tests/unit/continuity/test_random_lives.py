"""Random lives of a cluster: whatever happens, everybody who waits gets one answer, and at the end
all nodes agree."""

from __future__ import annotations

from collections import Counter
from random import Random

import pytest

from meshrt.continuity.record import COMPLETED
from tests.support.tiers import sampled
from tests.unit.continuity.state_machine_lab import Lab

NAMES = ("a", "b", "c", "d")
KEYS = [f"key {number}" for number in range(6)]


def live(lab: Lab, random: Random, steps: int, *, faults: bool) -> None:
    """Submissions, messages, ends of works, and faults, in any order."""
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
            # The number of copies belongs to the work, as with `@cluster(3)`.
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
    """A node is lost or comes back, or the network falls apart or is whole again."""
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
    """What holds when a cluster has come to rest."""
    assert max(lab.begun.values(), default=1) == 1, "an attempt was begun twice"
    for ticket, name in lab.tickets.items():
        alive = name in lab.ledgers and ticket.startswith(lab.ledgers[name].member + "/")
        got = len(lab.delivered[ticket])
        assert got == 1 or (got == 0 and not alive), f"{got} answers for {ticket}"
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
def test_a_life_with_faults(seed: int) -> None:
    random = Random(seed)
    lab = Lab(NAMES[: random.randint(1, 4)], seed=seed)
    live(lab, random, random.randint(5, 250), faults=True)
    lab.heal()
    lab.rest()
    check(lab)


@pytest.mark.parametrize("seed", range(60))
def test_without_faults_everything_is_done_once(seed: int) -> None:
    random = Random(seed)
    lab = Lab(NAMES, seed=seed)
    lab.talk()
    live(lab, random, random.randint(5, 250), faults=False)
    lab.rest()
    check(lab)
    # A work that has failed may be submitted again.
    done = Counter(
        record.key for ledger in lab.ledgers.values() for record in ledger.records.values()
    )
    assert done.keys() >= set(KEYS) & {key for _, key in lab.ledgers["a"].records}
    origins = Counter(attempt.partition("/")[2] for attempt, _ in lab.begun)
    assert max(origins.values(), default=1) == 1


@pytest.mark.parametrize("seed", range(60))
def test_work_outlives_any_one_node(seed: int) -> None:
    """One node is lost at any moment: nothing that was accepted is forgotten."""
    random = Random(seed)
    lab = Lab(NAMES, seed=seed)
    lab.talk()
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
def test_work_that_ends_nodes(seed: int) -> None:
    """One work, and one request, end every node that does them: no more than may try."""
    random = Random(seed)
    lab = Lab("abcdefgh", seed=seed)
    lab.talk()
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
