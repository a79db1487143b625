"""The implementation of `Sim.run` in a test process.

It starts the simulator process (`meshrt.sim.search`), sends it each function, and turns the
verdict into the test's failures, its summary and the files in `target/sim`.
"""

import linecache
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Generator, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from multiprocessing.connection import Connection, Pipe, wait
from random import Random
from tempfile import gettempdir
from time import monotonic
from types import CodeType
from typing import Any, Final

import trio

import meshrt
from meshc.confinement import writable
from meshc.discovery import ProjectError, project_root
from meshc.sim_options import DEFAULT_LIMIT, SimOptions
from meshc.tools.testing.sim_builds import compile_build, compiled_build
from meshc.tools.testing.sometimes_calls import sometimes_calls
from meshrt.process.api import Process
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.multicore.driver import available
from meshrt.sim.code.copying import pack, pack_stub
from meshrt.sim.report import diagram, rendering
from meshrt.sim.results import MISSING_BUILD, CompiledBuild, Options, Position, Result
from meshrt.sim.search.protocol import Request, Verdict
from meshrt.std import test
from meshrt.std.prelude import print_text
from meshrt.system import settings
from meshrt.system.terminal import escape_controls
lazy from meshc.tools.testing.coverage_run import add_lines

_COMMAND: Final = """\
import sys
sys.path[:] = {path!r}
sys.argv = [{file!r}]
from meshrt.sim.search.simulator import main
main(*{arguments!r})
"""

# The time that the simulator gets to remove its processes and files, in seconds.
_EXIT_TIMEOUT: Final = 10

# The seconds between two lines of progress in a log.
_LOG_INTERVAL: Final = 30


class Progress:
    """The progress of one search, in place on a terminal or as an occasional line in a log.

    Args:
        file, name: The file and the name of the test.
        log: The file descriptor of the log, or None.
        is_hidden: Whether to show nothing.
    """

    def __init__(self, file: str, name: str, log: int | None, *, is_hidden: bool) -> None:
        self._file, self._name, self._log, self._is_hidden = file, name, log, is_hidden
        self._logged = monotonic()
        self.state = ""

    def update(self, state: str) -> None:
        """Show a new state, such as `20/100 seeds`."""
        self.state = state
        if self._is_hidden:
            _replace_line("")
        elif _has_terminal():
            _replace_line(f"  {state}: {self._name}")
        elif self._log is not None and monotonic() - self._logged >= _LOG_INTERVAL:
            self._logged = monotonic()
            line = escape_controls(f"Simulating {self._file}: {self._name}: {state}")
            # A closed log must not fail the test.
            with suppress(OSError):
                os.write(self._log, f"{line}\n".encode(errors="backslashreplace"))


@dataclass
class SimClient:
    """The simulations of one test file.

    Attributes:
        codes: The program's modules.
        file: The path of the test file, relative to `directory`.
        directory: The working directory of the test runner.
        root: The project root.
        disabled_passes: The optimizer passes that the program was compiled without.
        parallel_files: The number of test files that share the cores.
        coverage_directory: The directory for coverage data, or "".
        stdin: The file descriptor from which the debugger reads, or None to skip breakpoints.
        log: The file descriptor that receives the progress without a terminal, or None.
        lifeline: A file descriptor that reaches EOF when the test runner exits.
    """

    codes: Mapping[str, CodeType]
    file: str
    options: SimOptions
    directory: str
    root: str
    disabled_passes: frozenset[str]
    parallel_files: int
    coverage_directory: str
    stdin: int | None
    log: int | None
    lifeline: int
    _simulator: tuple[subprocess.Popen[bytes], Connection, str] | None = None
    _lock: trio.Lock = field(default_factory=trio.Lock)
    _saved: set[str] = field(default_factory=set)
    _builds: dict[str, CompiledBuild] = field(default_factory=dict)

    def run(
        self, me: Process, record: test.Record, seeds: int, function: Callable[[], Any]
    ) -> Generator[Any, Any]:
        """Simulate `function` with `seeds` seeds, and record the outcome in the running test."""
        caller = test.caller()
        call_site = caller and (caller.f_code.co_filename, caller.f_lineno)
        request = self._request(pack(function), seeds)
        # A replay has no progress, and leaves the terminal to the debugger.
        progress = Progress(self.file, record.name, self.log, is_hidden=request.replay is not None)
        try:
            verdict = yield from self._simulate(me, request, progress, call_site)
        finally:
            _replace_line("")
            if record.is_aborted and progress.state:
                record.failures.append(f"Sim.run was interrupted at {progress.state}")
        if verdict is None:
            return
        if verdict.lines:
            # The files of other builds are not part of the project.
            files = {code.co_filename for code in self.codes.values()}
            add_lines(self.coverage_directory, {line for line in verdict.lines if line[0] in files})
        self._shorten_paths(verdict)
        if verdict.result is not None and request.replay is not None:
            print_text(rendering.trace_text(verdict.result.trace))
        record.sometimes_names += verdict.sometimes
        self._record(verdict, record, call_site, seeds)

    def _simulate(
        self, me: Process, request: Request, progress: Progress, call_site: Position | None
    ) -> Generator[Any, Any, Verdict | None]:
        """Repeat a request until the simulator has every build that the function names.

        Records a failure and returns None if a build cannot be compiled.
        """
        root = os.path.abspath(os.path.join(self.directory, self.root))
        while True:
            request = request._replace(builds=tuple(self._builds.items()))
            verdict: Verdict = yield from me.trio(self._request_verdict, request, progress.update)
            failure = verdict.result and verdict.result.failure
            if not failure or failure.kind != MISSING_BUILD:
                return verdict
            name = failure.name
            try:
                self._builds[name] = compile_build(
                    name, root, self.codes, self.disabled_passes, measured=request.measures
                )
            except ProjectError as error:
                message = f'Sim.build("{name}"): {error}'
                test.record_failed(message, None, failure.position or call_site)
                return None

    def _shorten_paths(self, verdict: Verdict) -> None:
        """Make the paths of imported modules relative. They are compiled with absolute paths."""
        prefix = os.path.join(os.path.abspath(self.directory), "")
        for build in self._builds.values():
            if verdict.result is not None:
                relative = os.path.relpath(build.path, self.directory)
                short = "" if relative == os.curdir else f"{relative}/"
                verdict.result = verdict.result.replacing(f"{build.path}/", short)
        for path in (code.co_filename for code in self.codes.values()):
            if verdict.result is not None and path.startswith(prefix):
                verdict.result = verdict.result.replacing(path, path.removeprefix(prefix))
        for name, (held, position) in verdict.sometimes.items():
            verdict.sometimes[name] = held, self._relative(position)
        if verdict.first_truncated is not None:
            verdict.first_truncated = verdict.first_truncated.replacing(prefix, "")
        for coverage in filter(
            None, (verdict.coverage, verdict.result and verdict.result.coverage)
        ):
            for run, reason in coverage.blocked_runs.items():
                coverage.blocked_runs[run] = reason.replace(prefix, "")
        for index, truncation in enumerate(verdict.truncations):
            at = self._relative(truncation.position)
            verdict.truncations[index] = truncation._replace(position=at)

    def _record(
        self, verdict: Verdict, record: test.Record, call_site: Position | None, test_seeds: int
    ) -> None:
        """Record the failures or the summary.

        `call_site` is the position of `Sim.run`, and `test_seeds` is its own number of seeds.
        """
        result = verdict.result
        if verdict.error:
            test.record_failed(verdict.error, None, call_site)
        elif result is not None and result.failure is not None:
            failure = result.failure._replace(position=result.failure.position or call_site)
            test.fail(self._describe(verdict, result._replace(failure=failure), record.name))
        elif result and verdict.passed and max(verdict.options.faults or [-1]) >= result.planned:
            message = f"--sim-seed: no such fault. The seed has {result.planned}, numbered from 0"
            test.record_failed(message, None, call_site)
        else:
            record.summaries += _summaries(verdict)
            if verdict.truncations:
                self._record_truncations(verdict, record, call_site)
            # A replay does not show how far the other seeds get.
            if result is None and verdict.passed:
                self._record_omissions(verdict, record, call_site, test_seeds)
            if blocked := rendering.blocked_text(verdict.coverage):
                record.warnings.append(_place(self._relative(call_site)) + blocked)

    def _relative(self, position: Position | None) -> Position | None:
        prefix = os.path.join(os.path.abspath(self.directory), "")
        return position and (position[0].removeprefix(prefix), position[1])

    def _record_omissions(
        self, verdict: Verdict, record: test.Record, call_site: Position | None, test_seeds: int
    ) -> None:
        """Record the signs that a search has checked less than the test says."""
        errors = [*verdict.coverage.missed_anchors()]
        warnings = []
        unmet = self._unmet_conditions(verdict, call_site)
        # The test's own seeds must meet its conditions. With fewer, that would be a matter of luck.
        if verdict.passed + len(verdict.truncations) >= test_seeds:
            errors += unmet
        else:
            warnings += [(f"{text}. The test has {test_seeds} seeds", at) for text, at in unmet]
        for message, position in errors:
            test.record_failed(message, None, self._relative(position or call_site))
        for message, position in warnings:
            record.warnings.append(_place(self._relative(position or call_site)) + message)

    def _unmet_conditions(
        self, verdict: Verdict, call_site: Position | None
    ) -> Iterator[tuple[str, Position | None]]:
        """Yield a message and a position for each `Sim.sometimes` that was true in no seed.

        That includes the calls inside this `Sim.run` that no seed has reached. `Sim.chaos` has the
        condition that a fault strikes.
        """
        seeds, coverage = _seeds(verdict.passed), verdict.coverage
        if coverage.finished_chaos_calls and not coverage.struck:
            message = f"Sim.chaos had no effect: no fault struck in {seeds}"
            yield message, next(iter(coverage.finished_chaos_calls))
        for name, (held, position) in verdict.sometimes.items():
            if not held:
                yield f'Sim.sometimes("{name}") was never true in {seeds}', position
        file, line = call_site or ("", 0)
        text = "".join(linecache.getlines(os.path.join(self.directory, file)))
        for call in sometimes_calls(file, text):
            if line in call.run_lines and not call.is_reached(verdict.sometimes):
                yield f"this Sim.sometimes was never reached in {seeds}", (file, call.line)

    def _record_truncations(
        self, verdict: Verdict, record: test.Record, call_site: Position | None
    ) -> None:
        """Record a warning about the truncated seeds, or a failure if no seed has passed."""
        seed, time, position = verdict.truncations[0]
        lines = [
            f"truncated: {_seeds(len(verdict.truncations))} reached the limit of "
            f"{self.options.limit} s of CPU time before the function of `Sim.run` returned",
            f"Seed {seed} was waiting at this line after {_duration(time)} of virtual time.",
        ]
        if verdict.passed:
            lines.append(
                f"A complete seed took {_duration(verdict.time / verdict.passed)} on average."
            )
        else:
            lines.append("No seed ran to its end, so the test's later checks never ran.")
        lines.append(
            "Raise --sim-limit or shorten the test, and check that it does not wait forever."
        )
        if (result := verdict.first_truncated) is not None:
            options = verdict.options._replace(seed=seed)
            lines += rendering.last_events(result.trace, _width() - 2, _is_ascii_only())
            lines.append(f"Replay: {escape_controls(self._replay(options, record.name))}")
            try:
                (path,) = self._save(result, record.name, seed)
                lines.append(f"Trace: {escape_controls(path)}")
            except (OSError, ProjectError) as error:
                lines.append(f"The trace could not be saved: {error}")
        text = _place(position or call_site) + "\n  ".join(lines)
        if test.SETTINGS.strict or not verdict.passed:
            test.fail(text)
        else:
            record.warnings.append(text)

    def _request(self, function: bytes, count: int) -> Request:
        options = self.options
        seeds = options.seeds or count
        if isinstance(seeds, int):
            shuffle = options.shuffle
            first = 0 if shuffle is None else 1000 * Random(str(shuffle)).randrange(1, 10**6)
            seeds = range(first, first + seeds)
        return Request(
            function,
            {name: pack_stub(name, fake) for name, fake in TEST_MODE.stubs.items()},
            seeds,
            options.seconds,
            options.replay and Options(*options.replay),
            options.shrink,
            cores=max(1, (options.cores or available()) // self.parallel_files),
            limit=options.limit,
            measures=bool(self.coverage_directory),
            debugs=self.stdin is not None and settings.PYTHONBREAKPOINT.get() != "0",
            traces=settings.SIM_TRACES.get(),
            test_seeds=count,
        )

    async def _request_verdict(
        self, request: Request, progress: Callable[[str], object]
    ) -> Verdict:
        """Return the verdict. A cancellation, such as a timeout, stops the simulator."""
        async with self._lock:
            reply: Verdict | str = "0 seeds"
            try:
                connection = self._start() if self._simulator is None else self._simulator[1]
                connection.send(request)
                while isinstance(reply, str):
                    progress(reply)
                    await trio.lowlevel.wait_readable(connection)
                    reply = connection.recv()
            except (EOFError, OSError) as error:
                if wait([self.lifeline], 0):
                    # The test runner has been killed, so the remaining tests have no reader.
                    self.stop()
                    os._exit(1)
                reply = Verdict(error=f"the simulator failed: {str(error) or 'it has exited'}")
            finally:
                if isinstance(reply, str) or reply.error:
                    self.stop()
            return reply

    def _start(self) -> Connection:
        ours, theirs = Pipe()
        in_memory = not settings.TMPDIR.is_set() and os.access("/dev/shm", os.W_OK)
        parent = "/dev/shm" if in_memory else gettempdir()
        scratch = os.path.join(parent, f"mesh-sim-{os.urandom(8).hex()}")
        # The runtime may have been found by an import hook, which the child does not inherit.
        path = [*map(os.path.abspath, sys.path), os.path.dirname(meshrt.__path__[0])]
        descriptors = theirs.fileno(), self.lifeline
        command = _COMMAND.format(
            file=os.path.join(self.directory, self.file),
            path=path,
            arguments=(*descriptors, scratch),
        )
        with theirs:
            process = subprocess.Popen(
                [sys.executable, "-P", "-c", command],
                stdin=subprocess.DEVNULL if self.stdin is None else self.stdin,
                cwd=self.directory,
                # Python code may depend on the order of a set.
                env={**os.environ, "PYTHONHASHSEED": settings.SIM_HASH_SEED.get()},
                pass_fds=descriptors,
                start_new_session=True,
            )
        self._simulator = process, ours, scratch
        ours.send(compiled_build(self.codes, os.path.join(self.directory, self.file)))
        return ours

    def stop(self) -> None:
        """Stop the simulator, if it is running, and wait until nothing of it is left."""
        if self._simulator is None:
            return
        (process, connection, scratch), self._simulator = self._simulator, None
        connection.close()
        with suppress(subprocess.TimeoutExpired):
            process.wait(_EXIT_TIMEOUT)
        if process.returncode != 0:
            # The simulator has not cleaned up.
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            shutil.rmtree(scratch, ignore_errors=True)

    def _replay(self, options: Options, name: str) -> str:
        """Return the command that repeats a run of the test `name`."""
        words = ["--sim-seed", rendering.seed_argument(options)]
        if self.options.limit != DEFAULT_LIMIT:
            words += ["--sim-limit", str(self.options.limit)]
        words += [f"--disable-pass={pass_}" for pass_ in sorted(self.disabled_passes)]
        # Outside a project, `meshc test` accepts no path.
        in_project = project_root(os.path.join(self.directory, self.root)) is not None
        return rendering.replay_command(self.file if in_project else "", name, *words)

    def _describe(self, verdict: Verdict, result: Result, name: str) -> str:
        """Save the trace and the diagram of a failed run, and return its report."""
        seed = verdict.options.seed
        try:
            files, problem = self._save(result, name, seed), ""
        except (OSError, ProjectError) as error:
            files, problem = [], f"\nThe trace could not be saved: {error}"
        text = rendering.describe(
            result,
            seed=seed,
            passed=verdict.passed,
            replay=self._replay(verdict.options, name),
            files=files,
            source_line=lambda at: linecache.getline(os.path.join(self.directory, at[0]), at[1]),
            regression=verdict.regression,
            has_sought_regression=verdict.has_sought_regression,
            needs_more_seeds=verdict.needs_more_seeds,
            width=_width(),
            ascii_only=_is_ascii_only(),
        )
        return text + problem

    def _save(self, result: Result, name: str, seed: int) -> list[str]:
        root = os.path.join(self.directory, self.root)
        file = os.path.relpath(os.path.join(self.directory, self.file), root)
        words = re.findall("[a-z0-9]+", f"{file.removesuffix('.test.mpl')} {name}".lower())
        stem = f"{'-'.join(words)[:100]}-{seed}"
        while stem in self._saved:
            stem += "+"
        self._saved.add(stem)
        paths = []
        texts = {".txt": rendering.trace_text(result.trace)}
        if result.failure is not None:
            texts[".mmd"] = diagram.mermaid(diagram.rows_of(result.trace, result.failure))
        for suffix, text in texts.items():
            path = writable(root, "target", "sim", stem + suffix)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with open(path, "w", encoding="utf-8") as saved:
                saved.write(text)
            paths.append(os.path.relpath(path, self.directory))
        return paths


def _seeds(count: int) -> str:
    return f"{count} seed{'' if count == 1 else 's'}"


def _summaries(verdict: Verdict) -> Iterator[str]:
    """Yield the parts of the summary of a search in which no seed failed."""
    if verdict.passed:
        yield f"{_seeds(verdict.passed)}, {_duration(verdict.time)} of virtual time"
    if verdict.truncations:
        yield f"{_seeds(len(verdict.truncations))} truncated"
    yield from verdict.coverage.summaries()
    if verdict.has_unchecked_code:
        yield "C code was not checked, because seccomp is not available"


def _place(position: Position | None) -> str:
    return "{}:{}: ".format(*position) if position else ""


def _width() -> int:
    return _columns() - 4 if test.SETTINGS.terminal else 100


def _is_ascii_only() -> bool:
    return not (sys.stdout.encoding or "utf").lower().startswith("utf")


def _columns() -> int:
    return shutil.get_terminal_size().columns


def _has_terminal() -> bool:
    return test.SETTINGS.terminal and not test.SETTINGS.silent


def _replace_line(text: str) -> None:
    """Replace the line of the running test on a terminal."""
    if _has_terminal():
        print_text(f"\r{escape_controls(text)[: _columns() - 1]}\x1b[K")


def _duration(seconds: float) -> str:
    if seconds < 120:
        return f"{seconds:.1f} s"
    return f"{seconds / 60:.1f} min" if seconds < 7200 else f"{seconds / 3600:.1f} h"
