"""Loads the checked build of a module in this process, where a violation raises an exception."""

from typing import Any, NoReturn

import pytest

from tests.checked_build import assertions
from tests.checked_build.launcher import CHECKED_BUILD
from tests.fuzz.differential.compare import compile_typed, type_check


class Violation(BaseException):
    """An assertion of the checked build failed. The argument is the report without its prefix."""


def raise_violations(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make a failed assertion raise `Violation` instead of stopping the OS process."""

    def stop(report: str) -> NoReturn:
        raise Violation(report.removeprefix(assertions.PREFIX).rstrip())

    monkeypatch.setattr(assertions, "_stop", stop)


def load_checked(text: str) -> dict[str, Any]:
    """Compile a module in the checked build, and return its globals."""
    module: dict[str, Any] = {"__name__": "mesh.main"}
    exec(compile_typed(type_check(text), CHECKED_BUILD), module)
    return module
