"""The pytest plugin for `--costs`, which reports the CPU time of each area of the suite.

A test's time includes its fixtures and the OS processes that exit while it runs, but not daemons
such as PostgreSQL. Without Linux's `/proc`, it also lacks the commands of the fork server.
"""

import os
import time
from collections import Counter, defaultdict
from collections.abc import Generator, Mapping
from typing import Any

import pytest

from tests.support import forking
from tests.support.os_processes import status_fields

COLLECTION = "(collection)"
_LISTED_TESTS = 15


def _cpu_seconds() -> float:
    times = os.times()
    reaped = times.children_user + times.children_system
    # A search for running descendants would read all of `/proc`, and take longer than most tests.
    ticks = sum(int(count) for pid in forking.SERVER_PIDS for count in status_fields(pid)[11:15])
    return time.process_time() + reaped + ticks / os.sysconf("SC_CLK_TCK")


def area_of(test: str) -> str:
    """Return the area of a pytest node id, such as `cluster` or `unit/types`."""
    directories = test.partition("::")[0].split("/")[1:-1]
    return "/".join(directories[: 2 if directories[:1] == ["unit"] else 1]) or test


def format_report(seconds: Mapping[str, float]) -> list[str]:
    """Return the lines of the report for the CPU time of each test."""
    areas: defaultdict[str, float] = defaultdict(float)
    for test, cost in seconds.items():
        areas[area_of(test)] += cost
    tests = sorted(seconds.keys() - {COLLECTION}, key=lambda test: -seconds[test])
    counts = Counter(map(area_of, tests))
    lines = [f"{'CPU s':>8} {'tests':>6}  area"]
    for area in sorted(areas, key=lambda area: -areas[area]):
        lines.append(f"{areas[area]:8.1f} {counts[area] or '':6}  {area}")
    lines += [f"{sum(areas.values()):8.1f} {len(tests):6}  total", "", f"{'CPU s':>8}  test"]
    return lines + [f"{seconds[test]:8.1f}  {test}" for test in tests[:_LISTED_TESTS]]


class Costs:
    """The plugin. Each xdist worker measures its tests, and the controller prints the report."""

    def __init__(self) -> None:
        self._seconds: defaultdict[str, float] = defaultdict(float)
        self._charged = 0.0

    def _charge(self, test: str) -> None:
        now = _cpu_seconds()
        self._seconds[test] += now - self._charged
        self._charged = now

    def pytest_collection_finish(self) -> None:
        self._charge(COLLECTION)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Generator[None, object, object]:
        try:
            return (yield)
        finally:
            self._charge(item.nodeid)

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if hasattr(session.config, "workeroutput"):
            session.config.workeroutput["costs"] = dict(self._seconds)

    def pytest_testnodedown(self, node: Any) -> None:
        # A worker that has crashed has no output.
        for test, cost in getattr(node, "workeroutput", {}).get("costs", {}).items():
            self._seconds[test] += cost

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        terminalreporter.section("costs")
        for line in format_report(self._seconds):
            terminalreporter.write_line(line)
