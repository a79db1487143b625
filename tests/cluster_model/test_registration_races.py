"""Concurrent registration of the same global names. See `registration_race`."""

from collections.abc import Callable

import pytest

from meshrt.cluster.terms.primitives import PidTriple
from tests.cluster_model.hanging_members import HangingMembers
from tests.cluster_model.registration_race import Race
from tests.cluster_model.simulated_node import SimulatedNode
from tests.cluster_model.simulated_process import Violation
from tests.support.tiers import sampled_seeds


@pytest.mark.slow
@pytest.mark.parametrize("first", sampled_seeds(range(0, 100, 10), 10))
def test_name_has_one_owner(first: int) -> None:
    for seed in range(first, first + 10):
        Race(seed).play()


@pytest.mark.slow
@pytest.mark.parametrize("first", sampled_seeds(range(0, 100, 10), 10))
def test_name_has_one_owner_while_members_are_unresponsive(first: int) -> None:
    for seed in range(first, first + 10):
        HangingMembers(seed).play()


@pytest.mark.parametrize("scenario", [Race, HangingMembers])
def test_scenario_fails_if_every_registration_reports_success(
    scenario: type[Race], monkeypatch: pytest.MonkeyPatch
) -> None:
    register = SimulatedNode.register

    def report_success(
        node: SimulatedNode, name: str, pid: PidTriple, then: Callable[[int], None]
    ) -> None:
        register(node, name, pid, lambda _code: then(0))

    monkeypatch.setattr(SimulatedNode, "register", report_success)
    with pytest.raises(Violation, match="was granted to"):
        for seed in range(10):
            scenario(seed).play()
