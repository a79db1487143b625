"""Short runs of `./scripts/check fuzz`: the real code passes, and planted bugs are detected."""

import importlib.util
import os
import random
import signal
import subprocess
import sys
from pathlib import Path
from types import ModuleType

import msgpack
import pytest

from meshrt.cluster.state.cluster import Cluster
from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire.handshake import Acceptor
from tests.fuzz import decoders, programs, states
from tests.support.tiers import examples

ROOT = Path(__file__).parents[2]
TARGETS = {
    "terms": decoders.terms,
    "frames": decoders.frames,
    "handshake": decoders.handshake,
    "states": states.states,
}


def start(*arguments: str) -> subprocess.Popen[str]:
    return subprocess.Popen(
        [sys.executable, "-m", "tests.fuzz", *arguments],
        cwd=ROOT,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )


@pytest.mark.slow
@pytest.mark.parametrize("target", TARGETS)
def test_target_passes_on_fixed_seeds(target: str) -> None:
    for seed in range(examples(300 if target == "states" else 1500)):
        try:
            TARGETS[target](random.Random(seed))
        except Exception as failure:
            pytest.fail(
                f"./scripts/check fuzz --inputs 1 --seed {seed} --target {target}: {failure!r}"
            )


@pytest.mark.slow
def test_command_fuzzes_the_cluster_and_prints_a_summary() -> None:
    process = start("--inputs=2400", "--seed=5", "--jobs=2")
    output, errors = process.communicate()
    assert process.returncode == 0, output + errors
    assert "2,400 inputs from seed 5" in output
    assert "2,400 of 2,400 inputs in " in output and " 0 failed; " in output


@pytest.mark.slow
def test_command_fuzzes_random_programs() -> None:
    process = start("programs", "--inputs=12", "--seed=5", "--jobs=1")
    output, errors = process.communicate()
    assert process.returncode == 0, output + errors
    assert "12 of 12 inputs in " in output and " 0 failed; " in output


@pytest.mark.slow
def test_wrong_program_output_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("tests.fuzz.generators.random_meaning.wrap", lambda number: number + 1)
    monkeypatch.setattr("tests.fuzz.generators.random_expressions.wrap", lambda number: number + 1)
    with pytest.raises(programs.Differs, match="instead of"):
        for seed in range(50):
            programs.programs(random.Random(seed))


@pytest.mark.slow
def test_interrupt_stops_the_run_and_prints_a_summary() -> None:
    process = start("--inputs=100000000", "--seed=1", "--jobs=2")
    assert process.stdout is not None
    assert "100,000,000 inputs" in process.stdout.readline()
    process.send_signal(signal.SIGINT)
    output, errors = process.communicate()
    assert process.returncode == 130
    assert " of 100,000,000 inputs in " in output
    assert "Traceback" not in errors


def failures_of(target: str, inputs: int) -> set[str]:
    """Run a target on `inputs` seeds and return its distinct failure messages, truncated."""
    found = set()
    for seed in range(inputs):
        try:
            TARGETS[target](random.Random(seed))
        except Exception as failure:
            found.add(f"{type(failure).__name__}: {failure}"[:60])
    return found


def test_unexpected_decoder_exception_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    def decode(self: TermCodec, data: bytes) -> object:
        return msgpack.unpackb(data, strict_map_key=False)

    monkeypatch.setattr(TermCodec, "decode", decode)
    assert failures_of("terms", 100)


def test_authentication_bypass_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Acceptor, "_check_proof", lambda self, payload, label, *cookies: cookies[0])
    assert any("authenticated a peer" in text for text in failures_of("handshake", 300))


@pytest.mark.slow
def test_leaked_state_of_a_lost_peer_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "meshrt.cluster.state.name_registration.GlobalNames.on_session_closed",
        lambda self, session, now: None,
    )
    assert any("leaked" in text for text in failures_of("states", 300))


def test_exception_in_the_state_machine_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    def receive(self: Cluster, *arguments: object) -> None:
        raise KeyError(3)

    monkeypatch.setattr(Cluster, "receive", receive)
    assert "KeyError: 3" in failures_of("states", 100)


@pytest.fixture(scope="module")
def command() -> ModuleType:
    spec = importlib.util.spec_from_file_location("fuzz_command", ROOT / "tests/fuzz/__main__.py")
    assert spec is not None and spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules[spec.name] = module
    spec.loader.exec_module(module)
    return module


def test_code_execution_by_a_decoder_is_detected(command: ModuleType) -> None:
    # An audit hook cannot be removed, but this hook is inactive outside `feed`.
    sys.addaudithook(command._audit)
    command.TARGETS["evil"] = lambda rng: exec("1")
    try:
        assert "forbidden operation" in command.feed(1, "evil")
    finally:
        del command.TARGETS["evil"]
