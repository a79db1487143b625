"""A seed has the same trace in every interpreter, whatever its string hashes and addresses are."""

import pytest

from tests.simulator.running import outcomes

pytestmark = pytest.mark.slow

# Another allocator changes the low bits of addresses, which decide the order of a set of objects.
INTERPRETERS = [
    {"MESH_SIM_HASH_SEED": "1"},
    {"MESH_SIM_HASH_SEED": "2", "PYTHONMALLOC": "malloc"},
]


@pytest.mark.parametrize(
    ("program", "seed", "landmarks"),
    [
        ("processes", 1, ["Err(NoProcess)", "Keeper restarts"]),
        pytest.param("election", 1, ["global name conflict"], marks=pytest.mark.release),
        pytest.param("entities", 0, ["transfer", "token = ", "resized"], marks=pytest.mark.slow),
    ],
)
def test_trace_does_not_depend_on_hash_order_or_addresses(
    program: str, seed: int, landmarks: list[str]
) -> None:
    options = ("--sim-seed", str(seed), "--sim-limit", "100", "-j", "1")
    traces = []
    for environment in INTERPRETERS:
        (outcome,) = outcomes(f"determinism/{program}.test.mpl", *options, **environment).values()
        assert outcome.failure == ""
        traces.append(outcome.output)
    assert traces[0].splitlines() == traces[1].splitlines()
    assert [text for text in landmarks if text not in traces[0]] == []
