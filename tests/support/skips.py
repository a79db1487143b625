"""The pytest plugin for `--strict-skips`, which turns an unexpected skip into a failure.

A test skips itself if a package or a program is missing. In CI, that would hide the test forever.
"""

from collections.abc import Generator

import pytest

from tests.support import tiers

EXPECTED = (
    # These depend on the user who runs the tests.
    "root bypasses file permissions",
    "only root can change a file's owner",
    # This depends on the build of Python. That of conda-forge lacks the flag.
    "socket writes are chunked without RWF_NOWAIT",
    # The test has a parameter for each database.
    "SQLite collects no statistics by itself",
    # CI installs neither the systems that the benchmarks compare with, nor code-server.
    "a peer of the benchmark is not installed",
    "Ray is not installed",
    "set MESH_CODE_SERVER=1",
)
"""Parts of the reasons for which CI may skip a test."""


def _fail_unexpected_skip[Report: (pytest.TestReport, pytest.CollectReport)](
    report: Report,
) -> Report:
    # An expected failure also counts as skipped, but it has no tuple.
    if report.skipped and isinstance(report.longrepr, tuple):
        path, line, reason = report.longrepr
        if not any(expected in reason for expected in EXPECTED):
            report.outcome = "failed"
            report.longrepr = (
                f"{path}:{line}: unexpected skip: {reason.removeprefix('Skipped: ')}\n"
                "Install what the test needs, or add the reason to tests/support/skips.py."
            )
    return report


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    return _fail_unexpected_skip((yield))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    report = yield
    # The default tier imports modules of external tests too, without having their packages.
    return _fail_unexpected_skip(report) if tiers.ALL else report
