"""Test runner, which runs each test file in its own OS process.

The runner compiles a file and forks. The child runs the program, which prints each test result and
also sends it through a pipe, followed by the counts of passed and failed tests. A child that exits
without sending the counts has failed, regardless of its exit status.
"""

import json
import os
import sys
from collections.abc import Callable, Generator, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext, suppress
from dataclasses import dataclass, replace
from functools import cache, partial
from signal import SIGKILL
from time import monotonic, sleep
from typing import Any

from meshc.build.incremental import compile_program
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed
from meshc.build.program import ENTRY_MODULE, Program
from meshc.diagnostics import Diagnostic, render
from meshc.discovery import Inputs, ProjectError
from meshc.modules.desugar_tests import listed_tests
from meshc.reporting.reporter import Reporter, wants_colour
from meshc.sim_options import SimOptions
from meshc.source import decode_source
from meshc.syntax import parse
from meshc.tools.testing.console import write_stdout
from meshc.tools.testing.events import Events
from meshc.tools.testing.last_failed import ENTIRE_FILE, Failed
from meshc.tools.testing.results import FileError, FileResult, TestResult
from meshc.tools.testing.sometimes_calls import unreached_error
from meshc.tools.testing.targets import own_files, program_of, snapshots_of
from meshrt.system.terminal import apply_style, escape_controls, safe_line
lazy from meshc.tools.testing.coverage_run import record_coverage
lazy from meshc.tools.testing.sim_client import SimClient
lazy from meshrt.process.core.test_mode import TEST_MODE
lazy from meshrt.process.multicore.driver import available
lazy from meshrt.program.startup import start
lazy from meshrt.std.test import SETTINGS
lazy from meshrt.std.test_snapshots import keep
lazy from meshrt.system.crash_mode import show_values_by_default
lazy from meshrt.system.loading.loader import install
lazy from meshrt.system.settings import CORES, DJANGO_DATABASES


@dataclass(frozen=True, slots=True)
class Options:
    """The options of a test run.

    Attributes:
        only: Run only tests whose name contains this string.
        listing: Print the test names without running the tests.
        quiet: Print one character per file.
        fail_fast: Stop after the first failure.
        timeout: The timeout per test in milliseconds, or 0 for no timeout.
        seed: The seed for shuffling files and tests. Without it, files run in name order and tests
            in source order.
        jobs: The number of files to run in parallel.
        junit: The path of the JUnit report.
        chosen: The indices of the tests to run within a file, or None for all.
        coverage: Print a coverage report.
        html: The directory of the HTML coverage report.
        lcov: The path of the LCOV coverage report.
        failed: Run only the tests that failed in their last run.
        watch: Rerun tests when files change.
        slowest: Print the slowest tests.
        strict: Fail tests that leak processes or messages.
        update: Save new snapshots.
        json: Print JSON events instead of text.
        silent: Do not print the results of tests, because the caller reports them.
        disabled_passes: The optimizer passes that every compilation skips.
        sim: The options of `Sim.run`.
    """

    only: str = ""
    listing: bool = False
    quiet: bool = False
    fail_fast: bool = False
    timeout: int = 0
    seed: int | None = None
    jobs: int = 1
    junit: str | None = None
    no_color: bool = False
    chosen: frozenset[int] | None = None
    coverage: bool = False
    html: str | None = None
    lcov: str | None = None
    failed: bool = False
    watch: bool = False
    slowest: bool = False
    strict: bool = False
    update: bool = False
    json: bool = False
    silent: bool = False
    disabled_passes: frozenset[str] = frozenset()
    sim: SimOptions = SimOptions()  # noqa: RUF009

    @property
    def is_filtered(self) -> bool:
        """Whether the options select only some tests of a file."""
        return bool(self.only or self.failed or self.chosen is not None)

    @property
    def is_complete(self) -> bool:
        """Whether all tests of a file run, with their own numbers of seeds."""
        return not (self.is_filtered or self.listing or self.sim.replay or self.sim.seeds)


class Runner:
    """Compiles and runs the test files of one project."""

    def __init__(self, options: Options, reporter: Reporter, project: Inputs) -> None:
        self.options = options
        self.reporter = reporter
        self.project = project
        self.modules = ModuleStore()
        self.failed: Failed = {}  # Previous failures, which run first or exclusively.
        self.coverage_directory = ""  # The directory for coverage data, if coverage is on.
        self.has_all_files = False  # Whether every test file of the project is selected.
        self.parallel_files = 1  # The number of files that share the cores.
        self.log = 2  # The standard error stream, also while a file's output is captured.
        self.lifeline = _lifeline()
        self.terminal = sys.stdout.isatty()
        self.color = not options.no_color and wants_colour(self.terminal)

    def failed_in(self, file: str) -> list[str]:
        """Return a file's previously failed tests. Empty without `--failed` or `--watch`."""
        return self.failed.get(os.path.abspath(file), [])

    def prepare(self, file: str) -> None:
        """Compile the modules that `file` shares with other tests once, before forking."""
        with suppress(CompilationFailed, ProjectError):
            self.program(file)

    def program(self, file: str) -> tuple[Program, list[Diagnostic]]:
        """Compile a test file. The results and errors are those of `compile_program`."""
        return compile_program(
            program_of(self.project, file),
            self.options.disabled_passes,
            self.modules,
            entry_last=True,
            measured=bool(self.coverage_directory),
        )

    def run_captured(self, file: str) -> FileResult:
        """Compile and run a file whose output is captured, not written to a terminal."""
        self.terminal = False
        return self.file(file)

    def file(self, file: str) -> FileResult:
        """Compile and run a file."""
        options = self.options
        events = Events(file, listing=options.listing) if options.json else None
        if not (options.quiet or options.json):
            write_stdout(self.style_text("1", file) + "\n")
        started = monotonic()
        result = FileResult(file, is_complete=options.is_complete)
        program = self.compile_file(result, events)
        if program is not None:
            self.run(program, result, events)
        if result.passed and options.is_complete:
            with suppress(ProjectError):
                result.error = unreached_error(program_of(self.project, file).files[-1], [result])
            result.passed = not result.error
        result.seconds = monotonic() - started
        self.report(result, events)
        return result

    def check_modules(self, results: list[FileResult]) -> Iterator[FileResult]:
        """Report and yield each module with a `Sim.sometimes` that none of the tests reached."""
        for file in own_files(self.project):
            if error := unreached_error(file, results):
                path = os.path.relpath(file.display_path)
                result = FileResult(path, error=error)
                self.report(result, Events(path, listing=False) if self.options.json else None)
                yield result

    def report(self, result: FileResult, events: Events | None) -> None:
        """Print the outcome of a file, after those of its tests."""
        if events is not None:
            events.emit_file_result(result)
        elif error := result.error:
            write_stdout(
                f"{self.style_text('1;31', error.kind)}: {escape_controls(result.file)}\n"
                f"  {safe_line(error.reason)}\n"
            )
        if self.options.quiet:
            write_stdout(
                self.style_text("32", ".") if result.passed else self.style_text("31", "F")
            )

    def report_crash(self, result: FileResult) -> None:
        """Print the outcome of a file whose worker exited before it could do so."""
        events = Events(result.file, listing=False, has_started=True) if self.options.json else None
        self.report(result, events)

    def compile_file(self, result: FileResult, events: Events | None) -> Program | None:
        """Compile a test file, or report its errors and return None."""
        program = None
        diagnostics: list[Diagnostic] = []
        try:
            # Reject a link here, where the error is reported for the file.
            snapshots_of(result.file)
            program, diagnostics = self.program(result.file)
        except CompilationFailed as failed:
            diagnostics = failed.diagnostics
            result.details = "\n".join(dict.fromkeys(map(render, diagnostics)))
            result.error = FileError("COMPILE ERROR", str(failed))
        except ProjectError as error:
            result.error = FileError("COMPILE ERROR", str(error))
        if events is None:
            self.reporter.diagnostics(diagnostics)
        else:
            events.diagnostics = diagnostics
        return program

    def run(self, program: Program, result: FileResult, events: Events | None) -> None:
        """Run a compiled file in a child process, which is killed if the wait is interrupted."""
        reading, writing = os.pipe()
        child = os.fork()
        if not child:
            os.close(reading)
            os._exit(self.inside(program, result.file, writing, events))
        os.close(writing)
        failures: int | None = None
        with _killed_on_failure(child), os.fdopen(reading, "rb") as pipe:
            # Do not read until EOF: a subprocess of a test may hold the write end open.
            while failures is None and (line := pipe.readline()).endswith(b"\n"):
                match json.loads(line):
                    case "begins", str(name), int(place):
                        result.selected += 1
                        if events is not None:
                            events.begins(name, place)
                    case "tested", int(output_size), *result_fields:
                        test = TestResult(*result_fields)
                        result.tests.append(test)
                        if events is not None:
                            events.emit_test_result(test, output_size)
                    case "ended", _, int(failed):
                        failures = failed
        _, status = os.waitpid(child, 0)
        code = os.waitstatus_to_exitcode(status)
        if failures is None:
            result.error = FileError("ENDED EARLY", f"status {code} before all tests had been run")
        else:
            result.passed = status == 0 and failures == 0
            if status and not failures:
                reason = f"status {code} after all tests had been run"
                result.error = FileError("FAILED AT EXIT", reason)

    def inside(self, program: Program, file: str, writing: int, events: Events | None) -> int:
        """Run the tests in the child process, and return its exit status."""

        def send_event(*fields: object) -> None:
            line = json.dumps(fields).encode() + b"\n"
            while line:
                line = line[os.write(writing, line) :]

        def on_test_result(*fields: object) -> None:
            # Output from Python code may still be buffered.
            sys.stdout.flush()
            send_event("tested", 0 if events is None else os.fstat(events.output).st_size, *fields)

        options = self.options
        try:
            nothing = os.open(os.devnull, os.O_RDWR)
            # Only a replay reads the real standard input, if the debugger's prompt is visible.
            is_hidden = events or options.quiet or self.parallel_files > 1
            stdin = os.dup(0) if options.sim.replay and not is_hidden else None
            os.dup2(nothing, 0)
            if events is not None or options.quiet:
                for stream in 1, 2:
                    os.dup2(nothing if events is None else events.output, stream)
            TEST_MODE.is_active = True
            # Django has no test databases here, or in the workers.
            DJANGO_DATABASES.set("{}")
            if self.coverage_directory:
                # A job on another core would not be measured. Simulations keep their cores.
                cores = options.sim.cores or available()
                self.options = replace(options, sim=options.sim._replace(cores=cores))
                CORES.set("1")
            # Reset the start time, which was set when the first file was compiled.
            SETTINGS.started = monotonic()
            SETTINGS.only = options.only
            SETTINGS.listing = options.listing
            SETTINGS.chosen = options.chosen
            SETTINGS.strict = options.strict
            SETTINGS.snapshots = os.path.abspath(snapshots_of(file))
            SETTINGS.update = options.update
            failed = self.failed_in(file)
            SETTINGS.first = frozenset(failed)
            SETTINGS.only_first = options.failed and ENTIRE_FILE not in failed
            SETTINGS.fail_fast = options.fail_fast
            SETTINGS.timeout = options.timeout
            SETTINGS.seed = None if options.seed is None else f"{options.seed} {file}"
            SETTINGS.color = self.color
            SETTINGS.terminal = self.terminal
            SETTINGS.silent = options.silent or events is not None
            SETTINGS.on_test_start = partial(send_event, "begins")
            SETTINGS.on_test_result = on_test_result
            SETTINGS.on_finished = partial(send_event, "ended")
            sys.argv = [file]
            with open(file, "rb") as opened:
                source = decode_source(opened.read(), file)
            SETTINGS.declared = listed_tests(source, parse(source)[0])
            show_values_by_default()
            install(program.codes)
            with (
                self.coverage_context(),
                self.simulating(program, file, stdin) as SETTINGS.simulate,
            ):
                status = start(
                    ENTRY_MODULE, uses_processes=program.uses_processes, halt=True, admin=False
                )
            if not SETTINGS.declared:
                # A file without a test passes if its own `main` does.
                if options.update and not (options.listing or status):
                    keep(is_whole=True)
                send_event("ended", 0, 0)
            sys.stdout.flush()
        except SystemExit as leaving:
            status = leaving.code if isinstance(leaving.code, int) else 1
        except BaseException as defect:
            status = self.reporter.failure(f"{type(defect).__name__}: {defect}")
        return status

    def coverage_context(self) -> AbstractContextManager[None]:
        """Return a context manager that records coverage in the child, if coverage is on."""
        if not self.coverage_directory:
            return nullcontext()
        return record_coverage(self.coverage_directory)

    @contextmanager
    def simulating(
        self, program: Program, file: str, stdin: int | None
    ) -> Iterator[Callable[..., Generator[Any, Any]]]:
        """Provide the implementation of `Sim.run`, which is loaded by its first call."""
        options = self.options
        directory = os.getcwd()

        @cache
        def client() -> Any:
            created = SimClient(
                program.codes,
                file,
                options.sim,
                directory=directory,
                root=self.project.root,
                disabled_passes=options.disabled_passes,
                parallel_files=self.parallel_files,
                coverage_directory=self.coverage_directory,
                stdin=stdin,
                log=None if options.quiet or options.json else self.log,
                lifeline=self.lifeline,
            )
            cleanup.callback(created.stop)
            return created

        with ExitStack() as cleanup:
            yield lambda *arguments: client().run(*arguments)

    def style_text(self, style: str, text: str) -> str:
        """Return `text` with its control characters escaped, in `style` if colours are on."""
        return apply_style(escape_controls(text), style if self.color else "")


@cache
def _lifeline() -> int:
    """Return a file descriptor that reaches EOF when this OS process exits, even by SIGKILL."""
    reading, writing = os.pipe()
    # Children must not keep the write end open. Replacing it is safe in each generation of forks.
    os.register_at_fork(after_in_child=partial(os.dup2, reading, writing, inheritable=False))
    return reading


@contextmanager
def _killed_on_failure(child: int) -> Iterator[None]:
    """Kill and reap the process `child` if the block raises, for example at a timeout of pytest."""
    try:
        yield
    except BaseException as failure:
        # Ctrl-C in a terminal has reached the child too, which needs a moment to clean up.
        deadline = monotonic() + (2 if isinstance(failure, KeyboardInterrupt) else 0)
        while not os.waitpid(child, os.WNOHANG)[0]:
            if monotonic() > deadline:
                os.kill(child, SIGKILL)
            sleep(0.01)
        raise
