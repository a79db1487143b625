"""A run of the process runtime in virtual time, which a test steps from outside.

The monotonic clock moves only when all processes wait, so no outcome depends on the speed of the
machine. The runtime has a greenlet of its own, and stands still between two calls of the test.
"""

import random
import sys
import time
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial
from types import SimpleNamespace
from typing import Any

import outcome
import pytest
import trio
from greenlet import getcurrent, greenlet
from trio.testing import MockClock

from meshrt.process import lifecycle as _lifecycle  # noqa: F401 - a later import has the real clock
from meshrt.process.api import Process
from meshrt.process.scheduling import preemption
from meshrt.program.startup import run

_PACKAGES = ("meshrt.process.", "meshrt.durable.entities.", "meshrt.durable.workflows.")

# The readings of the clock after which a test counts as hung, whether it spins or waits.
_MAX_READINGS = 100_000


class VirtualRuntime:
    """A program whose `main` calls functions for the test. It starts with the first of them."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self._test = getcurrent()
        self._main = greenlet(lambda function: run(partial(self._serve, function)))
        self._clock = MockClock(autojump_threshold=0)
        self._clock.jump(1000)
        self._readings = 0
        self.is_running = False
        virtual = SimpleNamespace(**vars(time) | {"monotonic": self._monotonic})
        for name, module in list(sys.modules.items()):
            if name.startswith(_PACKAGES):
                if vars(module).get("monotonic") is time.monotonic:
                    monkeypatch.setattr(module, "monotonic", self._monotonic)
                if vars(module).get("time") is time:
                    monkeypatch.setattr(module, "time", virtual)
        monkeypatch.setattr(trio, "run", partial(trio.run, clock=self._clock))
        # Trio shuffles the tasks that are ready.
        monkeypatch.setattr("trio._core._run._r", random.Random(0))
        monkeypatch.setattr(preemption, "enabled", nullcontext)

    @property
    def seconds(self) -> float:
        """The virtual time."""
        return self._clock.current_time()

    def stall(self, seconds: float) -> None:
        """Move the clock while nothing runs."""
        self._clock.jump(seconds)

    def _monotonic(self) -> float:
        self._readings += 1
        if self._readings > _MAX_READINGS:
            raise SystemExit("the program hangs")
        return self.seconds

    def _serve(self, function: Callable[[], Any] | None, _me: Process) -> None:
        self._main = getcurrent()
        while function is not None:
            try:
                result = outcome.Value(function())
            except Exception as failure:
                result = outcome.Error(failure)
            function = self._test.switch(result)

    def call(self, function: Callable[..., Any], *arguments: Any) -> Any:
        """Call a function in the process `main`, where it may block, and return its result."""
        result = self._main.switch(partial(function, *arguments))
        self.is_running = isinstance(result, outcome.Outcome)
        assert self.is_running, f"the program has exited with the status {result}"
        return result.unwrap()

    def join(self) -> None:
        """Return from `main`, and wait until the program has exited."""
        self.is_running = False
        assert self._main.switch(None) == 0
