"""`meshc verify`: run `check`, `fmt --check` and `test` as one CI step."""

import os

from meshc.cli.commands import fmt
from meshc.cli.commands.check import check
from meshc.cli.commands.test import NO_FILES, run_tests
from meshc.discovery import ProjectError, discover
from meshc.reporting.reporter import Reporter
from meshc.sim_options import SimOptions
from meshc.tools.testing.runner import Options
from meshc.tools.testing.targets import select
from meshrt.system import settings


def verify(path: str, *, jobs: int = 0, no_color: bool = False) -> int:
    """Check, format-check and test the project at `path`, and return the exit status.

    The tests are skipped after compile errors, because each test file would repeat them.
    """
    reporter = Reporter(no_color=no_color, annotates=settings.GITHUB_ACTIONS.is_set())
    try:
        if not os.path.isdir(path):
            raise ProjectError(f"'{path}' is not a directory")
        inputs = discover(path)
        has_tests = bool(select(path).files)
    except ProjectError as error:
        return reporter.project_error(error)
    checked = check(inputs, reporter)
    formatted = fmt.format_paths([path], fmt.Options(check=True, no_color=no_color), reporter)
    if checked:
        reporter.status("The tests have not been run.")
        return 1
    options = Options(jobs=jobs, no_color=no_color, sim=SimOptions(cores=jobs))
    tested = run_tests(path, options, reporter) if has_tests else 0
    if not has_tests:
        reporter.status(NO_FILES)
    return 1 if formatted or tested else 0
