"""The event stream of `meshc test --json`, for editors and scripts."""

import json
from pathlib import Path
from typing import Any

import pytest

from tests.unit.cli.commands import meshc_test

PASSES = """
describe("prices") do
  test("are shown") do
    println("shown")
    IO.eprintln("in both streams")
  end
end
"""
FAILS = """fn half(n) = 1 / n

test("bad") do
  println("before")
  assert_eq([1], [2])
  println("${half(0)}")
end
"""


def events(directory: Path, *arguments: str, status: int = 0) -> list[dict[str, Any]]:
    """Run `meshc test --json` and return its events without their durations."""
    done = meshc_test(directory, "--json", *arguments)
    assert (done.returncode, done.stderr) == (status, "")
    found = [json.loads(line) for line in done.stdout.splitlines()]
    for event in found:
        assert event.pop("seconds", 0.0) >= 0
    return found


@pytest.mark.slow
def test_events_report_passes_failures_and_compile_errors_in_file_order(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "a.test.mpl").write_text(PASSES)
    (tmp_path / "b.test.mpl").write_text(FAILS)
    (tmp_path / "c.test.mpl").write_text("nonsense\n")
    for jobs in "1", "3":
        found = events(tmp_path, "-j", jobs, status=1)
        a, b, c = ([event for event in found if event["file"] == f"{n}.test.mpl"] for n in "abc")
        assert found == a + b + c
        name = {"file": "a.test.mpl", "test": "prices > are shown", "line": 3}
        assert a == [
            {"action": "start", "file": "a.test.mpl"},
            {"action": "run", **name},
            {"action": "pass", **name, "output": "shown\nin both streams\n"},
            {"action": "pass", "file": "a.test.mpl"},
        ]
        here = "b.test.mpl"
        assert b[2:] == [
            {
                "action": "fail",
                "file": here,
                "test": "bad",
                "line": 3,
                "failures": [
                    {
                        "file": here,
                        "line": 5,
                        "message": "assert_eq failed\n  left:  [1]\n  right: [2]",
                    },
                    {"file": here, "line": 1, "message": "panic: division by zero"},
                ],
                "output": "before\n",
            },
            {"action": "fail", "file": here},
        ]
        assert [event["action"] for event in c] == ["start", "fail"]
        assert c[1]["error"] == "COMPILE ERROR: Compilation failed due to errors above."
        assert [found["code"] for found in c[1]["diagnostics"]] == ["E0004"]


def test_a_timeout_is_reported_as_a_failure(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "a.test.mpl").write_text('\ntest("slow") do\n  Timer.sleep(3_600_000)\nend\n')
    name = {"file": "a.test.mpl", "test": "slow", "line": 2}
    failure = {"file": "a.test.mpl", "line": 2, "message": "timed out after 20ms"}
    assert events(tmp_path, "--timeout", "20", status=1) == [
        {"action": "start", "file": "a.test.mpl"},
        {"action": "run", **name},
        {"action": "fail", **name, "failures": [failure]},
        {"action": "fail", "file": "a.test.mpl"},
    ]


@pytest.mark.slow
def test_output_outside_tests_is_part_of_the_file_event(tmp_path: Path) -> None:
    (tmp_path / "a.test.mpl").write_text('fn main() = println("alone")\n')
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    assert events(tmp_path)[1] == {"action": "pass", "file": "a.test.mpl", "output": "alone\n"}


@pytest.mark.slow
def test_list_option_emits_an_event_for_each_test(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "a.test.mpl").write_text(PASSES)
    assert events(tmp_path, "--list")[1:-1] == [
        {"action": "list", "file": "a.test.mpl", "test": "prices > are shown", "line": 3}
    ]


@pytest.mark.slow
def test_invalid_target_or_option_is_an_error_without_events(tmp_path: Path) -> None:
    done = meshc_test(tmp_path, "--json", "nowhere")
    assert (done.returncode, done.stdout) == (1, "")
    assert json.loads(done.stderr)["message"] == "Test target 'nowhere' does not exist"
    assert meshc_test(tmp_path, "--json", "--watch").returncode == 2
