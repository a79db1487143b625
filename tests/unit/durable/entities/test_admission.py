"""Admission: a member has no effect until its steps have passed."""

from meshrt.durable.entities.admission import BuildRefused, Candidate, Round
from meshrt.durable.entities.rules.protocol import OK, UNAVAILABLE
from meshrt.durable.store.interface import StoreUnavailable
from meshrt.durable.store.queries import controls
from tests.unit.durable.entities.entity_cluster import Cluster, behaviour, complete

BOX = ("Box", "a")
TYPE = behaviour("Box", 0, add=lambda _turn, state: (state + 1, state + 1))


class Gate:
    """A step that waits until `is_open`, and raises each of `errors` once."""

    def __init__(self) -> None:
        self.is_open = False
        self.delay = 0.01
        self.errors: list[Exception] = []
        self.candidates: list[Candidate] = []

    def __call__(self, candidate: Candidate) -> Round:
        self.candidates.append(candidate)
        return self._round

    async def _round(self) -> float | None:
        if self.errors:
            raise self.errors.pop()
        return None if self.is_open else self.delay


def test_candidate_stays_a_member_without_claims_or_calls_until_it_is_refused() -> None:
    cluster, gate = Cluster(TYPE), Gate()
    healthy, candidate = cluster.start("a"), cluster.start("b", steps=[gate])
    candidate.host.to_claim["lease:x"] = None
    candidate.call(BOX, "add")
    cluster.run(2)
    assert cluster.members() == sorted([healthy.host.membership.me.id, gate.candidates[0].member])
    gate.errors.append(BuildRefused("no"))
    cluster.until(lambda: candidate.writer.has_left)
    assert candidate.writer.refusal == "no"
    assert cluster.members() == [healthy.host.membership.me.id] and cluster.stored(BOX) is None
    assert cluster.select("SELECT count(*), max(epoch) FROM _mesh_store_claims") == [(256, 1)]
    cluster.close()


def test_member_has_the_controls_before_its_admission_and_follows_them() -> None:
    cluster = Cluster(TYPE)
    complete(controls.write(cluster.store, {"pause": 1}))
    gate = Gate()
    membership = cluster.start("a", steps=[gate]).host.membership
    cluster.until(lambda: gate.candidates)
    first = membership.controls
    gate.is_open = True
    cluster.run(1)
    assert membership.controls is first
    complete(controls.write(cluster.store, {"pause": None}))
    cluster.until(lambda: not membership.controls, 1)
    assert first == {"pause": 1}
    cluster.close()


def test_admission_is_repeated_after_an_eviction_and_holds_turns_after_an_import() -> None:
    cluster, gate = Cluster(TYPE), Gate()
    node = cluster.start("a", steps=[gate])
    gate.is_open, gate.errors = True, [StoreUnavailable("lost")]
    assert cluster.outcome(node.call(BOX, "add")) == (OK, 1) and len(gate.candidates) == 1
    cluster.select("DELETE FROM _mesh_store_members")
    cluster.until(lambda: len(gate.candidates) == 2)
    cluster.owner_of(BOX)
    call = node.call(BOX, "add")
    gate.is_open, node.revision = False, 1
    cluster.run(2)
    assert node.started and (call.status, cluster.stored(BOX)) == (None, 1)
    gate.is_open = True
    assert cluster.outcome(call) == (OK, 2) and len(gate.candidates) == 3
    cluster.close()


def test_default_timeout_restarts_only_while_a_step_makes_progress() -> None:
    cluster, gate = Cluster(TYPE), Gate()
    node = cluster.start("a", steps=[gate])
    patient, impatient = node.call(BOX, "add", timeout=1), node.call(BOX, "add", timeout=1)
    gate.delay, patient.default_timeout = 0.0, 1.0
    cluster.run(2)
    assert (patient.status, impatient.status) == (None, UNAVAILABLE)
    gate.delay = 0.01
    cluster.run(1.1)
    assert patient.status == UNAVAILABLE
    cluster.close()


def test_unreachable_candidates_do_not_isolate_a_host() -> None:
    cluster = Cluster(TYPE)
    host = cluster.start("a")
    cluster.owner_of(BOX)
    for name in "bc":
        cluster.start(name, steps=[Gate()])
        cluster.disconnect(name, "a")
    cluster.run(2)
    assert len(host.host.membership.isolated) == 2 and not host.host.membership.is_isolated
    cluster.close()
