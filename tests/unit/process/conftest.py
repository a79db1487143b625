"""Fixtures that run hand-written programs in the form of generated code, without the compiler."""

import re
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import pytest

from tests.support import forking
from tests.support.late_preemption import late_tick_handler
from tests.support.log_lines import without_heads
from tests.unit.process.prelude import PRELUDE, load


@dataclass
class RunResult:
    """The result of running a program."""

    status: int
    log: list[Any]
    error: str
    names: dict[str, Any] = field(repr=False)


PREEMPTED = {
    "test_preemption",
    "test_process_model",
    "test_recursion",
    "test_services_under_preemption",
    "test_shared_values_under_preemption",
    "test_turns",
}
"""The modules that test programs under preemption."""

CPU_BOUND = re.compile(r"forever|burn\(|while True: me\.")
"""The marks of a program that needs preemption to make progress."""


@pytest.fixture
def program(
    capfd: pytest.CaptureFixture[str], request: pytest.FixtureRequest
) -> Callable[..., RunResult]:
    """Return a function that runs `main` in this OS process and captures status, log and stderr.

    Preemption starts late, unless the program is CPU-bound or the test is in `PREEMPTED`.
    """

    def start(source: str, *, halt: bool = False, **given: Any) -> RunResult:
        from meshrt.program.startup import run

        names = load(source)
        names.update(given)
        with pytest.MonkeyPatch.context() as patch:
            if request.path.stem not in PREEMPTED and not CPU_BOUND.search(source):
                patch.setattr("meshrt.process.scheduling.preemption._on_tick", late_tick_handler())
            status = run(names["main"], halt=halt)
        return RunResult(status, names["log"], without_heads(capfd.readouterr().err), names)

    return start


@pytest.fixture
def in_own_process() -> Callable[..., subprocess.Popen[str]]:
    """Return a function that starts a program in a subprocess, which exits with `run`'s status."""

    def start(source: str, call: str = "run(main)", **options: Any) -> subprocess.Popen[str]:
        imports = "import sys\nfrom meshrt.program.startup import run"
        text = f"{PRELUDE}\n{imports}\n{source}\nsys.exit({call})\n"
        options.setdefault("stdout", subprocess.PIPE)
        options.setdefault("stderr", subprocess.PIPE)
        return forking.Popen([sys.executable, "-c", text], text=True, **options)

    return start
