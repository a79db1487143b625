"""Fork server for pytest, which saves each run the imports of pytest, Hypothesis and Trio.

Each line of standard input is a JSON object with the arguments of `_run`, and the reply is a line
with a `Result`. The server stops its test and exits when the input closes. It must never import
`meshc` or `meshrt`, because their files change between two runs.
"""

import gc
import json
import multiprocessing
import os
import signal
import sys
import tempfile
from contextlib import suppress
from importlib import import_module
from multiprocessing.connection import Connection, wait
from typing import Literal, NamedTuple

import pytest
from hypothesis.internal import entropy

_PRELOADED = ("hypothesis.strategies", "trio.testing", "pdb", "unittest.mock")
_TEARDOWN_SECONDS = 5


class Result(NamedTuple):
    """The result of one run of pytest. With `error`, the run shows nothing about the code."""

    status: Literal["passed", "failed", "error"]
    reason: str = ""


class _Recorder:
    """A pytest plugin that tells a failed test from one that could not run."""

    def __init__(self) -> None:
        self.result = Result("error", "pytest cannot import a plugin or a conftest.py")

    def pytest_sessionstart(self) -> None:
        self.result = Result("error", "the test does not exist")

    def pytest_deselected(self, items: list[pytest.Item]) -> None:
        if items:
            self.result = Result("error", "the test is marked `external` or `release`")

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if not report.passed:
            reason = report.longreprtext.splitlines()[-1].removeprefix("E").strip()
            self.result = Result("error", f"the test cannot be collected: {reason}")

    def pytest_runtest_makereport(self, item: pytest.Item, call: pytest.CallInfo[None]) -> None:
        if self.result.status == "failed":
            return
        error = call.excinfo
        if error is None:
            if call.when == "call":
                self.result = Result("passed")
        elif error.errisinstance((pytest.skip.Exception, pytest.xfail.Exception)):
            if self.result.status != "passed":
                self.result = Result("error", "the test is skipped")
        else:
            reason = error.exconly().splitlines()[0]
            # These exceptions mean that the edit uses a name that no longer exists.
            if call.when == "setup" or error.errisinstance((ImportError, NameError)):
                self.result = Result("error", f"the test cannot run: {reason}")
            else:
                self.result = Result("failed", f"{item.name}: {reason}")


def _run_pytest(test: str, scratch: str, results: Connection) -> None:
    os.setsid()
    signal.signal(signal.SIGINT, signal.default_int_handler)
    # An empty cache keeps a program that one mutant has compiled from reaching another run.
    os.environ["XDG_CACHE_HOME"] = os.path.join(scratch, "cache")
    with open(os.devnull, "r+b") as nothing:
        for stream in range(3):
            os.dup2(nothing.fileno(), stream)
    recorder = _Recorder()
    options = ["--exitfirst", "--tb=no", "--assert=plain", "-p", "no:cacheprovider"]
    options += ["--all", "-m", "not (external or release)"]
    pytest.main([*options, f"--basetemp={scratch}/tmp", test], plugins=[recorder])
    results.send(recorder.result)


def _run(test: str, timeout: float) -> Result:
    """Run the tests with the node id `test` in a fork, for at most `timeout` seconds."""
    ours, theirs = multiprocessing.Pipe(duplex=False)
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch, ours:
        context = multiprocessing.get_context("fork")
        process = context.Process(target=_run_pytest, args=(test, scratch, theirs))
        with theirs:
            process.start()
        try:
            if ours in wait([ours, sys.stdin], timeout):
                return ours.recv()
            # Fixtures may have to stop processes that are not in the test's process group.
            os.kill(process.pid, signal.SIGINT)
            ours.poll(_TEARDOWN_SECONDS)
            return Result("error", f"the test did not finish in {timeout} s")
        except EOFError:
            return Result("error", "pytest exited without a result")
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.join()


if __name__ == "__main__":
    for name in _PRELOADED:
        import_module(name)
    # As in conftest.py, because Hypothesis would warn if it did this after the freeze.
    entropy._ensure_hypothesis_global_random()
    gc.freeze()
    # Imports allocate many objects and leave little garbage.
    gc.set_threshold(20_000)
    for line in sys.stdin:
        print(json.dumps(_run(**json.loads(line))), flush=True)
