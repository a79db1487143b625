"""A pytest plugin that enforces `faulthandler_timeout` with one thread for many tests.

pytest starts and joins a watchdog thread for each test, which costs more than many tests do. This
plugin restarts the watchdog at most once per second. The watchdog also runs between tests, so it
suits only a run in which no worker waits long for another.
"""

import faulthandler
import math
import os
from time import monotonic

import pytest


class HangLimit:
    """The replacement for pytest's `faulthandler` plugin."""

    def __init__(self, config: pytest.Config) -> None:
        self._seconds = float(config.getini("faulthandler_timeout") or 0)
        # pytest redirects the descriptor while a test runs.
        self._stderr = os.dup(2)
        self._started_at = -math.inf
        faulthandler.enable(self._stderr)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self) -> None:
        if self._seconds and monotonic() > self._started_at + 1:
            self._started_at = monotonic()
            faulthandler.dump_traceback_later(self._seconds + 1, file=self._stderr, exit=True)

    def pytest_sessionfinish(self) -> None:
        faulthandler.cancel_dump_traceback_later()
