"""`meshc test --coverage`: collect and report line and branch coverage.

coverage.py records the executed lines in each child process and writes the reports. Each child
saves its own data file in a temporary directory, which the runner removes.
"""

import os
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from io import StringIO

from coverage import Coverage, CoverageData
from coverage.exceptions import CoverageException

from meshc.build.pipeline import CompilationFailed
from meshc.build.program import Program
from meshc.confinement import writable
from meshc.discovery import Inputs, ProjectError
from meshc.modules import load
from meshc.modules.naming import python_name
from meshc.syntax.soft_keywords import is_test_file
from meshc.tools.testing.coverage_plugin import CoveredFile, MeshFiles, covered_file
from meshc.tools.testing.targets import program_of
from meshrt.system.terminal import escape_controls


@contextmanager
def record_coverage(directory: str) -> Iterator[None]:
    """Record in `directory` which lines of Mesh modules this process runs inside the block."""
    noting = Coverage(
        data_file=os.path.join(directory, str(os.getpid())),
        config_file=False,
        # These are patterns, so a path that contains `[` could not be listed.
        include=["*.mpl"],
        # A process that waits inside a non-suspending function runs in a greenlet.
        concurrency=["thread", "greenlet"],
    )
    noting.set_option("run:disable_warnings", ["no-data-collected"])
    noting.start()
    try:
        yield
    finally:
        noting.stop()
        try:
            noting.save()
        except CoverageException:
            # After an interrupt, the runner may already have exited and removed the directory.
            if os.path.isdir(directory):
                raise


def add_lines(directory: str, lines: Iterable[tuple[str, int]]) -> None:
    """Record in `directory` the lines that ran in a simulation, as (file, line) pairs."""
    hits: defaultdict[str, set[int]] = defaultdict(set)
    for file, line in lines:
        hits[file].add(line)
    data = CoverageData(os.path.join(directory, "simulation"), suffix=True)
    data.add_lines({os.path.realpath(file): file_lines for file, file_lines in hits.items()})
    data.write()


def covered_files(
    directory: str,
    project: Inputs,
    tests: Sequence[str],
    compile_test: Callable[[str], tuple[Program, object]],
) -> dict[str, CoveredFile]:
    """Return the coverage that `directory` records for each module of a project.

    The keys are paths without symbolic links, as in coverage.py. The result is empty if no file of
    `tests` can be compiled. `compile_test` must compile a test file with the options that the
    tests ran with, so that the line tables match.
    """
    hits: defaultdict[str, set[int]] = defaultdict(set)
    for name in os.listdir(directory):
        data = CoverageData(os.path.join(directory, name))
        data.read()
        for path in data.measured_files():
            hits[path].update(data.lines(path) or ())
    for test in tests:
        try:
            codes = compile_test(test)[0].codes
            loaded = load(program_of(project, test))
        except CompilationFailed, ProjectError:
            continue
        files: dict[str, CoveredFile] = {}
        for module in (module for module in loaded.modules if not is_test_file(module.source.path)):
            path = os.path.realpath(module.source.path)
            code = codes[python_name(module.name)]
            # Test support code is not measured.
            text = loaded.extended.get(module.source.path, module.source).text
            items = tuple(item for item in module.tree.items if item.span.start < len(text))
            own = replace(module.tree, items=items)
            covered = replace(covered_file(module.source, own, code, hits[path]), text=text)
            files[path] = files[path].merged(covered) if path in files else covered
        return files
    return {}


def report(files: dict[str, CoveredFile], html: str | None, lcov: str | None) -> str:
    """Return the coverage table, followed by the `receive` arms that never matched.

    Also write an HTML report to the directory `html` and an LCOV report to the file `lcov`, if they
    are set. Raises OSError if a report cannot be written.
    """
    if not files:
        return "No modules to measure.\n"
    table = StringIO()
    try:
        with _coverage(MeshFiles(files)) as coverage:
            coverage.report(file=table, show_missing=True)
            if lcov is not None:
                coverage.lcov_report(outfile=lcov)
        if html is not None:
            # coverage.py chooses the file names, and overwrites existing files.
            for name in os.listdir(html) if os.path.isdir(html) else ():
                writable(html, name)
            # A second object is needed, because older releases cache the last file's analysis.
            with _coverage(MeshFiles(files, for_pages=True)) as pages:
                pages.html_report(directory=html, title="Coverage")
    except (CoverageException, ProjectError) as error:
        raise OSError(str(error)) from None
    return table.getvalue() + _unsent(files)


@contextmanager
def _coverage(plugin: MeshFiles) -> Iterator[Coverage]:
    """Yield an object that reports on the files of `plugin`, and then close its database."""
    coverage = Coverage(
        data_file=None, config_file=False, plugins=[lambda reg: reg.add_file_tracer(plugin)]
    )
    data = coverage.get_data()
    try:
        data.add_arcs({path: _arcs(file) for path, file in plugin.files.items()})
        data.add_file_tracers(dict.fromkeys(plugin.files, plugin._coverage_plugin_name))
        yield coverage
    finally:
        # Without `force`, a database in memory stays open.
        data.close(force=True)


def _arcs(file: CoveredFile) -> list[tuple[int, int]]:
    """Return the executed lines and branches as coverage.py arcs."""
    return [(-1, line) for line in file.reached] + [
        way for way, taken in file.ways.items() if taken
    ]


def _unsent(files: dict[str, CoveredFile]) -> str:
    lines = [
        f"  {os.path.relpath(path)}:{branch.line}: {branch.owner}: {branch.message}"
        for path, file in sorted(files.items())
        for branch in file.unsent
    ]
    lines = [escape_controls(line) + "\n" for line in lines]
    return "".join(["\nArms of `receive` that no test reached:\n", *lines]) if lines else ""
