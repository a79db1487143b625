"""Smoke test for `./scripts/bench editor`, with short modules."""

import pytest

from scripts.benchmarks.editor import __main__ as benchmark

pytestmark = pytest.mark.slow


def test_report_counts_every_keystroke(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    for name, size in {"LINES": 200, "MODULES": 2, "LARGE_PROJECT": 2, "EDITS": 10}.items():
        monkeypatch.setattr(benchmark, name, size)
    typed = {name: benchmark.TYPED[name] for name in ("a new function", "a struct field")}
    monkeypatch.setattr(benchmark, "TYPED", typed)
    assert benchmark.main(["--rounds", "1"]) == 0
    lines = capsys.readouterr().out.splitlines()
    keys = {line[:34].strip(): line[34:].split() for line in lines}
    assert int(keys["all"][0]) == sum(int(keys[name][0]) for name in benchmark.TYPED)
    assert 0 < int(keys["edits with errors"][0]) < int(keys["all"][0])
    assert "a new function, 2 modules" in keys
    assert keys["hover behind 40 cancelled requests"][0] == "3"
    assert lines[-1].startswith("memory after 10 further edits")
