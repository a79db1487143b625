"""`./scripts/check entities`: its options, its report and its exit status."""

import re
import shutil
from pathlib import Path

import pytest

from tests.entities import __main__ as command
from tests.entities.cluster import Cluster


@pytest.mark.parametrize("option", ["--only=kill,crash", "--rounds=0", "--scale=2"])
def test_invalid_option_is_rejected(option: str) -> None:
    with pytest.raises(SystemExit) as exited:
        command.main([option])
    assert exited.value.code == 2


def test_delay_above_its_limit_is_marked() -> None:
    assert command.beside_limit(1.5, 2) == "1.50 s (limit 2 s)"
    assert command.beside_limit(2.5, 2) == "2.50 s (ABOVE limit 2 s)"


@pytest.mark.slow
def test_violation_fails_the_run_and_keeps_its_history(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    def violate(_cluster: Cluster, _scale: float) -> str:
        raise AssertionError("a planted violation")

    monkeypatch.setitem(
        command._SCENARIOS, "restart", lambda cluster, _: f"{len(cluster.nodes)} up"
    )
    monkeypatch.setitem(command._SCENARIOS, "keys", violate)
    assert command.main(["--store=sqlite", "--only=restart,keys"]) == 1
    output = capfd.readouterr().out
    assert "3 up" in output
    assert "a planted violation" in output
    (kept,) = map(Path, re.findall("the logs of the nodes are in (.+)", output))
    assert "n3 joined" in (kept / "history").read_text()
    assert "created" in "".join(log.read_text() for log in kept.glob("n*.log"))
    shutil.rmtree(kept)
