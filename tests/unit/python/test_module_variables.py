"""The search for module variables that pass values between steps."""

from __future__ import annotations

from pathlib import Path
from uuid import uuid4

import pytest

from meshrt.python.workers.module_variables import passed_between
from tests.support.project_files import write_files

STATE = """
mode = None
options = {}
def set_mode():
    global mode
    mode = 1
def cached():
    return options.setdefault("client", 1)
"""


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        ("state.set_mode()", "return state.mode", ["mode"]),
        ("state.mode = 1", "return APP.state.mode", ["mode"]),
        ("exported()", "return state.mode", ["mode"]),
        ("options['a']['b'] = 1", "return state.options.pop('a')", ["options"]),
        ("options.update(a=1)", "return Reader().read()", ["options"]),
        ("state.cached()", "return state.cached(), options", []),
        ("state.set_mode()", "return exported(), state.mode", []),
        ("state.set_mode()", "return options", []),
        ("options = {}; options['a'] = 1", "return state.options", []),
        ("state.set_mode()", "return lambda state: state.mode", []),
        ("h11.limit = 1", "return h11.limit", []),
        ("cycle.a = 1", "return cycle.a, longer.a", []),
    ],
)
def test_only_a_variable_that_its_reader_cannot_set_is_reported(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, first: str, second: str, expected: list[str]
) -> None:
    app = f"app_{uuid4().hex}"
    steps = f"""
import h11, APP.state
from . import state, exported
from .state import options
from .steps import cycle
from .steps.longer import more as longer
class Reader:
    def read(self): return options
def first(): {first}
async def second(): {second}
"""
    files = {
        f"{app}/__init__.py": "from .state import set_mode as exported",
        f"{app}/state.py": STATE,
        f"{app}/steps.py": steps.replace("APP", app),
    }
    monkeypatch.syspath_prepend(write_files(tmp_path, files))
    found = passed_between([(f"{app}.steps.first",), (f"{app}.steps.second",)])
    assert found == [f"{app}.state.{name}" for name in expected]
