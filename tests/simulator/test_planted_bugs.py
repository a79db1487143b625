"""The planted bugs, and a small version of `./scripts/check simulator`."""

import re
import shutil
from pathlib import Path

import pytest

from meshc.build.pipeline import analyse_program
from meshc.discovery import discover
from tests.simulator import planted_bugs
from tests.simulator.__main__ import main
from tests.simulator.planted_bugs import Outcome


@pytest.mark.slow
def test_every_twin_passes_the_type_checker() -> None:
    # The switch is a value, so this also checks the code of the bug.
    for name in planted_bugs.names():
        with planted_bugs.project(name, is_fixed=True) as test:
            assert analyse_program(discover(str(test)), needs_main=False).warnings == [], name


def test_regression_test_is_pasted_with_its_variables() -> None:
    report = (
        "… and with short timeouts (MESH_NET_TICKTIME_MS=5000,\n  MESH_LEASE_MS=7500). For a "
        "regression test, give each `Sim.start` these\n  variables, and replace\n  `Sim.chaos` "
        "with:\n\n    Sim.heal()\n    Timer.sleep(9)\n\n  Replay: …"
    )
    regression = Outcome(report, 0, is_complete=True).regression
    with planted_bugs.project("dual_write", regression=regression) as test:
        harness = test.with_name("harness.mpl").read_text()
    assert "    Sim.heal()\n    Timer.sleep(9)\n    Sim.note(" in harness
    assert '(name, %{"MESH_NET_TICKTIME_MS" => "5000", "MESH_LEASE_MS" => "7500"}, main)' in harness


@pytest.mark.release
def test_cheap_bugs_are_found_and_their_twins_pass(capsys: pytest.CaptureFixture[str]) -> None:
    names = "ack_before_write,lost_on_reconnect,store_outage"
    status = main(["--only", names, "--twin-seeds", "2", "--cpu-limit", "120"])
    output = capsys.readouterr().out
    assert status == 0, output
    assert len(re.findall(r"^\w+ +\d+ +\d+\.\d +2 passed$", output, re.MULTILINE)) == 3


@pytest.mark.slow
def test_miss_and_failing_twin_fail_the_check(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    source = 'let fixed = false\ntest("t") do\n  Sim.run(1, fn -> assert(not fixed) end)\nend\n'
    (tmp_path / "reversed.test.mpl").write_text(source)
    shutil.copy(planted_bugs.BUGS / "mesh.toml", tmp_path)
    monkeypatch.setattr(planted_bugs, "BUGS", tmp_path)
    assert main(["--twin-seeds", "1"]) == 1
    output = capsys.readouterr().out
    assert re.search(r"reversed +MISS +\S+ +FAILED\n", output)
    assert "reversed: the search passed all its seeds" in output
