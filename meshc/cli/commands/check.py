"""`meshc check`: a workspace that is asked once.

That a program has nothing wrong is kept as compiled programs are, by the hash of all that it
depends on.
"""

from __future__ import annotations

from meshc.build import cache
from meshc.build.program import Program
from meshc.cli.dependency_check import directory_of, manifest_warnings, missing_packages
from meshc.cli.report import Reporter
from meshc.discovery import MAIN, InputFile, Inputs, ProjectError, discover, is_module, project_root


def check(
    inputs: Inputs,
    reporter: Reporter,
    needs_main: bool | None = None,
    *,
    hints: bool = False,
    python: bool = False,
) -> int:
    """Report everything that is wrong with a program, or with a module of a project; the exit
    status. Unless it is said, only a module needs no `main`. With `hints` also what nothing uses;
    with `python` also what Python says of the declarations of its code."""
    if needs_main is None:
        needs_main = not is_module(inputs.root)
    if _is_library(inputs):
        needs_main = False
        inputs.files.append(InputFile(MAIN[0], MAIN[0], b""))
    try:
        missing = missing_packages(inputs)
    except ProjectError as error:
        return reporter.refusal(error)
    key = f"{cache.key_of(inputs)}-{needs_main:d}{hints:d}"
    if not python and cache.fetch(key) is not None:
        reporter.diagnostics(missing)
        return 0
    try:
        found, problem = _findings(inputs, needs_main, hints, python)
    except ProjectError as error:
        return reporter.refusal(error)
    if any(each.severity == "error" for each in found):
        return reporter.failure("Compilation failed due to errors above.", found)
    if problem is not None:
        return reporter.failure(problem)
    reporter.diagnostics([*found, *missing])
    if not found:
        cache.store(key, Program({}, False, ("", "")))
    return 0


def _is_library(inputs: Inputs) -> bool:
    """Whether a project has modules for others only, and no program."""
    manifest = inputs.manifest
    return (
        manifest is not None
        and b"entrypoint" not in manifest
        and bool(inputs.files)
        and all(file.relative != MAIN[0] for file in inputs.files)
    )


def watch(path: str, *, no_color: bool = False, hints: bool = False, python: bool = False) -> int:
    """Check the program at `path` now, and after each change of its files, until an interrupt.
    Gives 1 if there is nothing at the path."""
    import gc
    import os

    from meshc.cli.file_watcher import changes, stamps

    reporter = Reporter(no_color=no_color)
    if not os.path.exists(path):
        return reporter.failure(f"'{path}' does not exist")
    root = path
    if os.path.isfile(path):
        root = project_root(os.path.dirname(os.path.abspath(path))) or path
    now = stamps(root)
    while True:
        try:
            status = check(discover(path), reporter, hints=hints, python=python)
        except ProjectError as error:
            status = reporter.refusal(error)
        # Checking leaves circles, and switches the collector off.
        gc.collect()
        reporter.status("")
        reporter.status(f"{'' if status else 'No errors. '}Waiting for changes; Ctrl-C ends.")
        changed, now = changes(root, now)
        reporter = Reporter(no_color=no_color)
        reporter.status("")
        reporter.status(f"Changed: {', '.join(sorted(map(os.path.relpath, changed)))}")


def _findings(
    inputs: Inputs, needs_main: bool, hints: bool, python: bool
) -> tuple[list[Diagnostic], str | None]:
    """What is wrong with the files of a program, and with the program."""
    import gc

    # Trees would make it walk the same live objects again and again.
    gc.disable()
    from meshc.tools.ide.workspace import Workspace

    found = [*manifest_warnings(inputs)]
    workspace = Workspace(inputs, keeps=False)
    analyses = workspace.analyses()
    if workspace.problem is not None:
        return [], workspace.problem
    found += [each for analysis in analyses.values() for each in analysis.diagnostics]
    if hints:
        from meshc.tools.ide.call_deadlocks import circular_calls
        from meshc.tools.ide.message_flow import lost_messages
        from meshc.tools.ide.unused_names import unused_names

        for analysis in analyses.values():
            found += [*unused_names(analysis), *lost_messages(analysis), *circular_calls(analysis)]
    if python and not any(each.severity == "error" for each in found):
        from meshc.tools.python_signatures.checking import InspectionTimeout, check_signatures

        modules = [analysis.typed for analysis in analyses.values()]
        try:
            found += check_signatures(modules, directory_of(inputs))
        except InspectionTimeout as failure:
            raise ProjectError(str(failure)) from None
    return found, workspace.missing_main() if needs_main else None


TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshc.diagnostics.diagnostic import Diagnostic
