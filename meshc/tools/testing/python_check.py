"""The check of a project's `@python` declarations that `meshc test` runs before the tests."""

import os
from contextlib import suppress
from itertools import groupby

from meshc.diagnostics import Diagnostic, render
from meshc.discovery import ProjectError, add_library_entry, discover
from meshc.modules.support_files import support_files
from meshc.tools.testing.events import Events
from meshc.tools.testing.results import FileError, FileResult
from meshc.tools.testing.runner import Runner
from meshc.tools.testing.targets import program_of
lazy from meshc.tools.ide.workspace import Workspace
lazy from meshc.tools.python_signatures.checking import check_signatures

_ERROR = FileError("PYTHON MISMATCH", "declarations contradict Python's annotations")


def check_declarations(run: Runner, files: list[str]) -> list[FileResult]:
    """Check the project and the test `files`. Return a result for each file with a mismatch.

    A package that cannot be imported is only a warning, because the tests may stub its callers.
    """
    try:
        diagnostics = _diagnostics(run.project.root, files)
    except ProjectError as error:
        run.reporter.status(f"warning: the `@python` declarations were not checked: {error}")
        return []
    run.reporter.diagnostics(
        d for d in diagnostics if not run.options.json or d.severity != "error"
    )
    results = []
    errors = (diagnostic for diagnostic in diagnostics if diagnostic.severity == "error")
    for path, group in groupby(errors, lambda diagnostic: diagnostic.source.path):
        file = os.path.normpath(path)
        mismatches = list(group)
        results.append(FileResult(file, error=_ERROR, details="\n".join(map(render, mismatches))))
        if run.options.json:
            events = Events(file, listing=False)
            events.diagnostics = mismatches
            events.emit_file_result(results[-1])
    return results


def _diagnostics(root: str, files: list[str]) -> list[Diagnostic]:
    inputs = discover(os.path.relpath(root))
    add_library_entry(inputs)
    inputs.files += support_files(inputs.root)
    for file in files:
        # The runner reports a file that is unreadable.
        with suppress(ProjectError):
            if b"@python" in (test := program_of(inputs, file).files[-1]).data:
                inputs.files.append(test)
    if not any(b"@python" in file.data for file in inputs.files if file.package is None):
        return []
    analyses = Workspace(inputs, incremental=False).analyses().values()
    # The runner reports compile errors.
    modules = [a.typed for a in analyses if all(d.severity != "error" for d in a.diagnostics)]
    return check_signatures(modules, inputs, is_test=True)
