"""Compilation of the builds that a simulation names with `Sim.build`."""

import marshal
import os
from collections.abc import Mapping
from types import CodeType
from typing import Final

from meshc.build.incremental import compile_program
from meshc.build.pipeline import CompilationFailed
from meshc.confinement import is_within
from meshc.diagnostics import limited, render
from meshc.discovery import (
    MAIN,
    MANIFEST,
    InputFile,
    ProjectError,
    add_library_entry,
    discover,
    project_root,
)
from meshrt.sim.results import CompiledBuild

# Only a program that uses processes registers its functions by name.
_LIBRARY_ENTRY: Final = b"""\
fn main() do
  let _ = Process.self()
  panic("this build has no `main`. Pass a function to `Sim.build`")
end
"""


def compiled_build(codes: Mapping[str, CodeType], path: str) -> CompiledBuild:
    """Return a program for the simulator. `path` is its test file or its directory."""
    files = (code.co_filename for code in codes.values() if code.co_filename.endswith(".mpl"))
    folders = {os.path.dirname(os.path.abspath(file)) for file in files}
    directories = frozenset(project_root(folder) or folder for folder in folders)
    return CompiledBuild(marshal.dumps(dict(codes)), path, directories)


def compile_build(
    name: str,
    root: str,
    test_codes: Mapping[str, CodeType],
    disabled_passes: frozenset[str],
    *,
    measured: bool,
) -> CompiledBuild:
    """Compile the project in the directory `name`, as `meshc build` would.

    Args:
        name: The argument of `Sim.build`.
        root: The absolute path of the test's project, to which `name` is relative.
        test_codes: The modules of the test's own build.
        disabled_passes: The optimizer passes to skip.
        measured: Whether the test records coverage, to which the current build contributes.

    Raises:
        ProjectError: The directory is not a separate project, or the project has errors.
    """
    directory = os.path.abspath(os.path.join(root, name))
    if not os.path.isdir(directory):
        problem = "is not a directory" if os.path.exists(directory) else "does not exist"
        raise ProjectError(
            f"'{directory}' {problem}. Name a directory with the sources of a release, relative "
            "to the root of this project. `git worktree add DIRECTORY TAG` creates one"
        )
    files = (os.path.abspath(code.co_filename) for code in test_codes.values())
    is_inside = directory != root and is_within(directory, root)
    if is_inside and any(is_within(file, directory) for file in files):
        raise ProjectError(
            f"its files are also modules of this project. Add a {MANIFEST} to it, or move it "
            "to a directory whose name starts with a dot"
        )
    inputs = discover(directory)
    if add_library_entry(inputs):
        # A test can still run a function on a library.
        inputs.files[-1] = InputFile(MAIN[0], os.path.join(inputs.root, *MAIN), _LIBRARY_ENTRY)
    try:
        program, _ = compile_program(
            inputs, disabled_passes, entry_last=True, measured=measured and directory == root
        )
    except CompilationFailed as failed:
        errors = (error for error in failed.diagnostics if error.severity == "error")
        text = "\n".join(render(error, color=False) for error in limited(errors))
        raise ProjectError(f"the build does not compile\n{text}") from None
    return compiled_build(program.codes, directory)
