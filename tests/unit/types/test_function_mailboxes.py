"""The message types of functions.

Each case in function_mailboxes.txt starts with its only error code, or with `ok`. It can use the
definitions in `HELPERS`, and `@ path` starts another file.
"""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

HELPERS = """
fn ints() = receive do n -> n + 1 end
fn texts() = receive do s -> s <> "!" end
fn me() = self()
fn recv() = receive do x -> x end
actor strings(task) do
  receive do text -> println(text) end
  task()
end
fn pool() = fn task -> spawn(strings, task) end
fn inline() = fn task -> println("${task() + 1}") end
"""
TEXT = Path(__file__).with_name("function_mailboxes.txt").read_text()
CASES = dict(case.split("\n", 1) for case in f"\n{TEXT}".split("\n## ")[1:])


@pytest.mark.parametrize("name", CASES)
def test_program_gets_only_the_expected_error(
    check_project: Callable[[str], Any], name: str
) -> None:
    checked = check_project(f"@ main.mpl{HELPERS}{CASES[name]}")
    codes = {report.code for report in checked.diagnostics if report.severity == "error"}
    assert codes == {name.split()[0]} - {"ok"}
