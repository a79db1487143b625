"""`meshc test`: select and order the test files, run them, and print the summary."""

import os
from random import Random
from tempfile import TemporaryDirectory
from time import monotonic

from meshc.cli.preloading import SCHEDULER, preload
from meshc.discovery import ProjectError
from meshc.reporting.reporter import Reporter
from meshc.tools.testing.console import write_stdout
from meshc.tools.testing.last_failed import ENTIRE_FILE, load_failed, save_failed
from meshc.tools.testing.pool import in_parallel
from meshc.tools.testing.python_check import check_declarations
from meshc.tools.testing.results import FileResult
from meshc.tools.testing.runner import Options, Runner
from meshc.tools.testing.targets import orphaned_snapshots, project_modules, select, select_all
from meshrt.system.terminal import escape_controls
lazy from meshc.cli.file_watcher import WAITING, FileWatcher
lazy from meshc.tools.testing.coverage_run import covered_files, report
lazy from meshc.tools.testing.junit import write_junit
lazy from meshc.tools.testing.watch import depending

NO_FILES = "No *.test.mpl files found."
SLOWEST = 5


def run_tests(path: str | None, options: Options, reporter: Reporter | None = None) -> int:
    """Run the test files at `path` (default: the current directory), and return the exit status.

    With `options.watch`, rerun tests after each change until interrupted.
    """
    if reporter is None:
        reporter = Reporter(json=options.json, no_color=options.no_color)
    if not options.watch:
        return _run(path, options, reporter, None)
    try:
        root = select(path).root
    except ProjectError as error:
        return reporter.failure(str(error))
    watcher = FileWatcher(root, lambda line: write_stdout(f"{escape_controls(line)}\n"))
    _run(path, options, reporter, None)
    while True:
        write_stdout(f"\n{WAITING}\n")
        changed = watcher.wait()
        _run(path, options, Reporter(no_color=options.no_color), changed)


def _run(path: str | None, options: Options, reporter: Reporter, changed: set[str] | None) -> int:
    """Run the tests once, and return the exit status.

    If `changed` is set, run only the files that depend on it or did not finish in the last run.
    """
    started = monotonic()
    try:
        selection = select(path)
        if options.update and not (options.only or options.failed or options.listing):
            _forget_snapshots(path, reporter)
        if not selection.files:
            _write_junit([], 0.0, options, reporter)
            return reporter.failure(NO_FILES)
        project = project_modules(selection.root)
        is_whole_project = changed is None and selection.files == select_all(selection.root)
    except ProjectError as error:
        return reporter.project_error(error)
    files = [*selection.files]
    if options.seed is not None:
        Random(options.seed).shuffle(files)
    run = Runner(options, reporter, project)
    run.has_all_files = is_whole_project
    mismatches = [] if options.listing else check_declarations(run, files)
    if options.failed or options.watch:
        run.failed = load_failed(selection.root)
    if options.failed:
        files = [file for file in files if os.path.abspath(file) in run.failed]
    if changed is not None:
        depends = depending(project, changed, run.modules)
        files = [f for f in files if ENTIRE_FILE in run.failed_in(f) or depends(f)]
    # Run previously failed files first. The sort is stable.
    files.sort(key=lambda file: not run.failed_in(file))
    if mismatches and (options.fail_fast or not files):
        return _run_files(run, [], mismatches, started)
    if not files:
        reason = "No tests failed in the last run." if options.failed else "No tests are affected."
        if not options.json:
            write_stdout(reason + "\n")
        return _write_junit([], 0.0, options, reporter)
    if options.coverage and not options.listing:
        with TemporaryDirectory() as directory:
            run.coverage_directory = directory
            return _run_files(run, files, mismatches, started)
    return _run_files(run, files, mismatches, started)


def _forget_snapshots(path: str | None, reporter: Reporter) -> None:
    """Remove the snapshots of deleted test files. Raises ProjectError on failure."""
    for file in orphaned_snapshots(path):
        try:
            os.remove(file)
        except OSError as error:
            raise ProjectError(f"Failed to remove '{file}': {error.strerror or error}") from None
        reporter.status(f"  Removed: {file}, whose test file no longer exists")


def _run_files(run: Runner, files: list[str], mismatches: list[FileResult], started: float) -> int:
    """Run the files, report them after the `mismatches`, and return the exit status."""
    options, reporter = run.options, run.reporter
    # The fork for each file would otherwise import these modules again.
    preload(*SCHEDULER, "meshrt.std.test")
    if options.jobs > 1 and len(files) > 1:
        run.prepare(files[0])
        run.parallel_files = min(options.jobs, len(files))
        run.log = os.dup(2)
        try:
            results = in_parallel(
                run.run_captured, run.report_crash, files, options.jobs, fail_fast=options.fail_fast
            )
        finally:
            os.close(run.log)
            run.log = 2
    else:
        results = []
        for file in files:
            results.append(run.file(file))
            if options.fail_fast and not results[-1].passed:
                break
    if not options.listing:
        save_failed(run.project.root, results, is_partial=bool(options.only or options.fail_fast))
    if options.is_filtered:
        # A file in which no test is selected has not passed.
        results = [result for result in results if result.selected or not result.passed]
    if run.has_all_files and options.is_complete and all(result.passed for result in results):
        results += [*run.check_modules(results)]
    seconds = monotonic() - started
    results = [*mismatches, *results]
    if options.quiet:
        write_stdout("\n")
    if not results:
        _write_junit([], seconds, options, reporter)
        name = f"has `{options.only}` in its name" if options.only else "exists any more"
        return reporter.failure(f"No {'failed ' if options.failed else ''}test {name}.")
    if not (options.listing or options.json):
        _summarize(run, results, seconds)
    for result in results:
        _annotate(result, reporter)
    if run.coverage_directory:
        covered = covered_files(run.coverage_directory, run.project, files, run.program)
        try:
            table = report(covered, options.html, options.lcov)
        except OSError as error:
            return reporter.failure(f"Failed to write the coverage report: {error}")
        if not options.json:
            write_stdout("\n" + table)
    failed = not all(result.passed for result in results)
    return _write_junit(results, seconds, options, reporter) or int(failed)


def _write_junit(
    results: list[FileResult], seconds: float, options: Options, reporter: Reporter
) -> int:
    """Write the JUnit report if requested. Return 1 if writing fails, otherwise 0."""
    if options.junit is None:
        return 0
    try:
        write_junit(options.junit, results, seconds)
    except OSError as error:
        return reporter.failure(f"Failed to write '{options.junit}': {error.strerror or error}")
    return 0


def _annotate(result: FileResult, reporter: Reporter) -> None:
    """Write a GitHub annotation for each failure."""
    for test in result.tests:
        for file, line, message in test.placed_failures(result.file):
            reporter.annotate(file, line, f"{test.name}: {message}")
    if result.error and not result.details:
        reporter.annotate(result.file, 1, str(result.error))


def _summarize(run: Runner, results: list[FileResult], seconds: float) -> None:
    """Print the summary line and, with `--slowest`, the slowest tests."""
    bad = sum(not result.passed for result in results)
    passed = run.style_text("1;32", str(len(results) - bad)) + " passed"
    failed = run.style_text("1;31", f"{bad} failed") + ", " if bad else ""
    count = sum(len(result.tests) for result in results)
    tests = f"{count} test" + ("" if count == 1 else "s")
    if failures := sum(bool(test.failures) for result in results for test in result.tests):
        tests += f", {failures} failed"
    if warned := sum(bool(test.warnings) for result in results for test in result.tests):
        tests += f", {warned} with warnings"
    write_stdout(f"\nFiles: {failed}{passed} in {seconds:.2f}s ({tests})\n")
    if run.options.slowest:
        longest = sorted(
            ((test.seconds, result.file, test.name) for result in results for test in result.tests),
            reverse=True,
        )
        lines = [
            escape_controls(f"  {time:.2f}s  {file}: {name}") + "\n"
            for time, file, name in longest[:SLOWEST]
        ]
        write_stdout("".join(["\nSlowest:\n", *lines]))
