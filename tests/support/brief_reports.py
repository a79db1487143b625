"""Fewer messages from xdist workers about tests that pass.

A worker sends its controller five messages about each test: its start, three reports and its end.
They take more CPU time than most tests do. The progress display needs only the report of the call.
"""

import pytest
from _pytest.runner import runtestprotocol


def is_sufficient(config: pytest.Config) -> bool:
    """Return whether this is an xdist worker, and no option needs the other messages."""
    option = config.option
    is_detailed = option.verbose > 0 or option.durations is not None or option.xmlpath
    return hasattr(config, "workerinput") and not is_detailed


def run(item: pytest.Item, next_item: pytest.Item | None) -> None:
    """Run a test, and report its setup and teardown only if one of its phases does not pass."""
    reports = runtestprotocol(item, log=False, nextitem=next_item)
    has_passed = all(report.passed for report in reports)
    for report in reports:
        if has_passed:
            # Serializing the keywords takes as long as the rest of the report.
            report.keywords = {}
        if report.when == "call" or not has_passed:
            item.ihook.pytest_runtest_logreport(report=report)
