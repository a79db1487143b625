"""`meshc check`: report the diagnostics of a program.

A check without diagnostics is recorded in the build cache, keyed by the hash of all inputs.
"""

lazy import gc
lazy import os

from meshc.build import cache
from meshc.build.program import Program
from meshc.cli.dependency_check import manifest_warnings, missing_packages
from meshc.discovery import (
    Inputs,
    ProjectError,
    add_library_entry,
    discover,
    is_module,
)
from meshc.reporting.reporter import Reporter
lazy from meshc.build.incremental import check_program
lazy from meshc.build.pipeline import CompilationFailed
lazy from meshc.cli.file_watcher import WAITING, FileWatcher
lazy from meshc.cli.preloading import COMPILER, preload, stop_collecting
lazy from meshc.diagnostics.diagnostic import Diagnostic
lazy from meshc.modules.omitted_subsystems import alone_if_omitted
lazy from meshc.modules.support_files import is_support_file
lazy from meshc.syntax.soft_keywords import is_test_file
lazy from meshc.tools.ide.call_deadlocks import call_cycle_hints
lazy from meshc.tools.ide.message_flow import lost_messages
lazy from meshc.tools.ide.unused_names import unused_names
lazy from meshc.tools.ide.workspace import Workspace
lazy from meshc.tools.python_signatures.checking import check_signatures
lazy from meshc.tools.testing.targets import with_tests


def inputs_at(path: str, *, tests: bool) -> Inputs:
    """Return the files to check. With `tests`, they include the tests at `path`.

    Raises ProjectError.
    """
    if tests and is_support_file(path) and os.path.isfile(path):
        path = os.path.dirname(path) or os.curdir
    if tests and (os.path.isdir(path) or (is_test_file(path) and is_module(path))):
        return with_tests(path)
    return discover(path)


def check(
    inputs: Inputs,
    reporter: Reporter,
    needs_main: bool | None = None,
    *,
    hints: bool = False,
    python: bool = False,
) -> int:
    """Report the diagnostics of a program or a single module, and return the exit status.

    Args:
        inputs: The source files and the manifest.
        reporter: Receives the diagnostics.
        needs_main: Whether a missing `main` is an error. By default it is, except in a module of a
            project. A library never needs one.
        hints: Also report unused names, unhandled messages and call deadlocks.
        python: Also compare declarations of Python code with the actual signatures.
    """
    if needs_main is None:
        needs_main = not is_module(inputs.root)
    if add_library_entry(inputs):
        needs_main = False
    try:
        missing = missing_packages(inputs)
        key = f"{cache.key_of(inputs)}-{needs_main:d}{hints:d}"
        if not python and cache.fetch(key) is not None:
            reporter.diagnostics(missing)
            return 0
        diagnostics, problem = _findings(inputs, needs_main, hints, python)
    except ProjectError as error:
        return reporter.project_error(error)
    if any(diagnostic.severity == "error" for diagnostic in diagnostics):
        return reporter.failure("Compilation failed due to errors above.", diagnostics)
    if problem is not None:
        return reporter.failure(problem)
    reporter.diagnostics([*diagnostics, *missing])
    if not diagnostics:
        cache.store(key, Program({}, False, ("", "")))
    return 0


def watch(
    path: str,
    *,
    no_color: bool = False,
    hints: bool = False,
    python: bool = False,
    tests: bool = False,
) -> int:
    """Check the program at `path` now and after every file change, until interrupted.

    Return 1 if the path does not exist.
    """
    reporter = Reporter(no_color=no_color)
    if not os.path.exists(path):
        return reporter.failure(f"'{path}' does not exist")
    watcher = FileWatcher(path, reporter.status)
    while True:
        try:
            status = check(inputs_at(path, tests=tests), reporter, hints=hints, python=python)
        except ProjectError as error:
            status = reporter.project_error(error)
        # A check creates reference cycles and disables the garbage collector.
        gc.collect()
        reporter.status("")
        reporter.status(WAITING if status else f"No errors. {WAITING}")
        # The result may have come from the cache.
        preload(*COMPILER)
        watcher.wait()
        reporter = Reporter(no_color=no_color)


def _findings(
    inputs: Inputs, needs_main: bool, hints: bool, python: bool
) -> tuple[list[Diagnostic], str | None]:
    """Return the diagnostics of all files, and a project-level error message or None."""
    stop_collecting()
    preload(*COMPILER)
    diagnostics = [*manifest_warnings(inputs)]
    cached = None if hints or python else _with_cached_modules(inputs, needs_main)
    if cached is not None:
        return diagnostics + cached, None
    workspace = Workspace(inputs, incremental=False)
    analyses = workspace.analyses()
    if workspace.problem is not None:
        return [], workspace.problem
    # A file with module blocks has several analyses.
    by_file: dict[str, list[Diagnostic]] = {}
    for analysis in analyses.values():
        by_file.setdefault(analysis.source.path, []).extend(analysis.diagnostics)
    for findings in by_file.values():
        diagnostics += sorted(findings, key=lambda d: (d.severity == "warning", d.span))
    if hints:
        for analysis in analyses.values():
            diagnostics += [
                *unused_names(analysis),
                *lost_messages(analysis),
                *call_cycle_hints(analysis),
            ]
    if python and not any(finding.severity == "error" for finding in diagnostics):
        diagnostics += check_signatures([analysis.typed for analysis in analyses.values()], inputs)
    return alone_if_omitted(diagnostics), workspace.missing_main() if needs_main else None


def _with_cached_modules(inputs: Inputs, needs_main: bool) -> list[Diagnostic] | None:
    """Return the diagnostics of a program of several modules, and check only the changed ones.

    Returns None for other inputs, and for a project with an error that has no source location.
    """
    paths = [file.relative for file in inputs.files]
    if len(paths) < 2 or any(is_test_file(path) or is_support_file(path) for path in paths):
        return None
    try:
        return check_program(inputs, needs_main=needs_main)
    except CompilationFailed as failed:
        return failed.diagnostics
    except ProjectError:
        return None
