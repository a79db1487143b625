"""The simulated network, the environment of machines, message events and `Sim.chaos`."""

import re

import pytest

from tests.simulator.running import outcomes

pytestmark = pytest.mark.slow

NETWORK = "network/network.test.mpl"
EVENTS = "network/events.test.mpl"
FAULTS = "network/faults.test.mpl"

ERRORS = {
    "rejects an unknown kind": "Sim.chaos: there is no kind of fault :flood. The kinds are :crash,",
    "rejects chaos without machines": "Sim.chaos: no machine is running",
    "rejects network chaos on one machine": "Sim.chaos: :partition needs two running machines",
    "rejects a cut from a machine to itself": 'needs two different machines, but both are "a"',
    "rejects mutual TLS": "not simulated: mutual TLS",
}


def faults(trace: str) -> list[tuple[float, str]]:
    found = re.findall(r"^ *([\d.]+) +fault +(.*)$", trace, re.MULTILINE)
    return [(float(time), text) for time, text in found]


def chaos(seed: str) -> str:
    """Return the trace of a run with chaos."""
    return outcomes(FAULTS, "-j", "1", "--sim-seed", seed)["faults"].output


def test_the_network_behaves_like_tcp_and_bad_arguments_fail_with_a_position() -> None:
    # One test, because each xdist worker would otherwise run the whole file.
    failures = {name: each.failure for name, each in outcomes(NETWORK, "-j", "1").items()}
    for name, message in ERRORS.items():
        assert re.match(rf"network.test.mpl:\d+: .*{re.escape(message)}", failures.pop(name))
    assert set(failures.values()) == {""}, "\n".join(failures.values())


def test_the_trace_shows_messages_calls_replies_and_peers() -> None:
    outcome = outcomes(EVENTS, "-j", "1", "--sim-seed", "0")["messages"]
    assert not outcome.failure
    trace = re.sub(r" +", " ", re.sub(r"<0\.\d+>", "<pid>", outcome.output))
    for event in (
        "a message a <pid> -> a <pid>: Till.add(1)",
        "a message a <pid> -> a <pid>: reply 1",
        "a message b -> a <pid>: Till.add(2)",
        "b message a -> b: reply 3",
        "a message b -> a: call double(4)",
        "a message b -> a <pid>: (:hello, <b.1>)",
        'b message b <pid> -> b Account("ann"): Account("ann").deposit(7)',
        'b message b Account("ann") -> b <pid>: reply 12',
        'b message a -> b Account("ann"): Account("ann").deposit(5)',
        "a message b -> a: entity reply 5",
        "b peer a joined",
        "a peer lost b: closed by the peer",
    ):
        assert f" {event}\n" in trace


def test_a_fault_can_be_omitted_without_moving_the_others() -> None:
    everything, some = faults(chaos("2")), faults(chaos("2:2"))
    assert some
    assert some[0] in everything[1:]


def test_a_global_name_allows_two_leaders() -> None:
    (outcome,) = outcomes("network/leaders.test.mpl", "-j", "1", "--sim-no-shrink").values()
    assert 'the invariant "at most one leader" is violated' in outcome.failure


def test_an_application_with_supervisors_jobs_pools_and_clustered_work_runs_unchanged() -> None:
    (outcome,) = outcomes("network/application.test.mpl", "-j", "1").values()
    assert not outcome.failure


def test_callback_without_its_result_runs_on_another_node() -> None:
    (outcome,) = outcomes("network/dropped_results.test.mpl", "-j", "1", "--sim-seed", "0").values()
    assert not outcome.failure
    assert "all calls have returned" in outcome.output
