"""Collection of Mesh test files and their tests as pytest items.

When pytest reaches the first test of a file, all selected tests in that file run at once, as in
`meshc test`. With pytest-xdist, one worker runs the file and the others read its results.
"""

import fcntl
import json
import os
from collections.abc import Iterator
from dataclasses import asdict
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest

from meshc.confinement import readable
from meshc.diagnostics import render
from meshc.discovery import ProjectError, project_root
from meshc.modules.desugar_tests import listed_tests
from meshc.pytest_plugin.isolation import check_settings, isolated
from meshc.reporting.reporter import Reporter
from meshc.sim_options import SimOptions
from meshc.source import SourceError, decode_source
from meshc.syntax import parse
from meshc.tools.testing.results import FileError, FileResult, TestResult
from meshc.tools.testing.runner import Options, Runner
from meshc.tools.testing.sometimes_calls import unreached_error
from meshc.tools.testing.targets import own_files, project_modules, select, select_all
from meshrt.system.terminal import escape_lines

_RESULTS = pytest.StashKey[Path]()


class Failed(Exception):
    """A test failure, with the message that `meshc test` would print."""


class TestFile(pytest.File):
    """A `*.test.mpl` file."""

    _outcomes: dict[int, TestResult] | None = None
    _error = ""
    _count = 0

    def __init__(self, *, sim: SimOptions, **more: Any) -> None:
        super().__init__(**more)
        self._sim = sim

    def collect(self) -> Iterator[TestItem]:
        """Yield the tests, under the names that `meshc test` shows."""
        root = project_root(str(self.path.parent)) or str(self.path.parent)
        display_path = os.path.relpath(self.path)
        try:
            readable(root, os.path.relpath(self.path, root))
            source = decode_source(self.path.read_bytes(), display_path)
        except (ProjectError, SourceError) as error:
            raise self.CollectError(str(error)) from None
        module, problems = parse(source)
        if problems:
            raise self.CollectError("\n".join(map(render, problems)))
        # A file without a test passes if its own `main` does.
        tests = listed_tests(source, module) or [("main", 1)]
        self._count = len(tests)
        for number, (name, line) in enumerate(tests):
            yield TestItem.from_parent(self, name=name, number=number, line=line)

    def outcome(self, number: int) -> TestResult:
        """Return the result of a test. Raises `Failed` if the test did not run to completion."""
        if self._outcomes is None:
            check_settings()
            chosen = [
                i.number for i in self.session.items if isinstance(i, TestItem) and i.parent is self
            ]
            chosen.sort()
            result = self._result(frozenset(chosen))
            self._error = str(result.error or self._unreached_calls())
            self._outcomes = {}
            if result.passed and not result.tests:
                result.tests.append(TestResult("main", 0.0, []))
            if self._error and {test.number for test in result.tests} >= {*chosen}:
                # No unfinished test is left to report the error.
                result.tests[-1].failures.append(self._error)
            for test in result.tests:
                merged = self._outcomes.setdefault(test.number, test)
                if merged is not test:
                    # Merge the iterations of a test in a `for` loop.
                    merged.failures += test.failures
                    merged.warnings += test.warnings
        if number not in self._outcomes:
            raise Failed(self._error or "the test file exited before this test ran")
        return self._outcomes[number]

    def _result(self, chosen: frozenset[int]) -> FileResult:
        with open(_result_path(self.config, self.path), "a+", encoding="utf-8") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.seek(0)
            if cached_json := file.read():
                return _decode(cached_json)
            result = self._run(chosen)
            json.dump(asdict(result), file)
        return result

    def _unreached_calls(self) -> str:
        """Describe each `Sim.sometimes` in a module that the project's tests have not reached."""
        try:
            root = select(str(self.path)).root
            paths = (_result_path(self.config, Path(file).absolute()) for file in select_all(root))
            results = [_decode(path.read_text(encoding="utf-8")) for path in paths]
            files = own_files(project_modules(root))
        except OSError, ValueError, ProjectError:
            # Another file has not finished.
            return ""
        if not (results and all(result.passed and result.is_complete for result in results)):
            return ""
        errors = ((file.relative, unreached_error(file, results)) for file in files)
        return "\n".join(f"{path}: {error}" for path, error in errors if error)

    def _run(self, chosen: frozenset[int]) -> FileResult:
        try:
            selection = select(str(self.path))
            project = project_modules(selection.root)
        except ProjectError as error:
            return FileResult(str(self.path), error=FileError("", str(error)))
        subset = chosen if len(chosen) < self._count else None
        options = Options(no_color=True, silent=True, chosen=subset, sim=self._sim)
        runner = Runner(options, Reporter(no_color=True), project)
        runner.parallel_files = getattr(self.config, "workerinput", {}).get("workercount", 1)
        # A Mesh test has its own store, and its simulated clients must reach its simulated nodes.
        with isolated("allow"):
            return runner.file(selection.files[0])


def _result_path(config: pytest.Config, test_file: Path) -> Path:
    """Return the path at which the processes of this session keep the result of a test file."""
    if _RESULTS not in config.stash:
        directory = config.getoption("basetemp", None)
        if directory and hasattr(config, "workerinput"):
            # The local xdist workers of this run share the parent of their temporary directories.
            config.stash[_RESULTS] = Path(directory).parent
        else:
            temporary = TemporaryDirectory()
            config.add_cleanup(temporary.cleanup)
            config.stash[_RESULTS] = Path(temporary.name)
    return config.stash[_RESULTS] / f"mesh-{sha256(os.fsencode(test_file)).hexdigest()[:16]}.json"


def _decode(text: str) -> FileResult:
    fields: dict[str, Any] = json.loads(text)
    tests = [TestResult(**test) for test in fields.pop("tests")]
    error = fields.pop("error")
    return FileResult(**fields, tests=tests, error=error and FileError(**error))


class TestItem(pytest.Item):
    """One Mesh test. `number` is its index in the file."""

    def __init__(self, *, number: int, line: int, **more: Any) -> None:
        super().__init__(**more)
        self.number = number
        self.line = line

    def runtest(self) -> None:
        """Raise `Failed` if the Mesh test failed."""
        assert isinstance(self.parent, TestFile)
        outcome = self.parent.outcome(self.number)
        if outcome.failures:
            raise Failed("\n".join(outcome.failures))
        for warning in outcome.warnings:
            self.warn(pytest.PytestWarning(escape_lines(warning)))

    def repr_failure(self, excinfo: pytest.ExceptionInfo[BaseException], style: Any = None) -> Any:
        """Return the text that pytest displays for a failure."""
        if isinstance(excinfo.value, Failed):
            return escape_lines(str(excinfo.value))
        return super().repr_failure(excinfo, style)

    def reportinfo(self) -> tuple[os.PathLike[str], int, str]:
        """Return the test's path, zero-based line and name."""
        return self.path, self.line - 1, self.name
