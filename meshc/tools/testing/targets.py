"""Test discovery, and the compiler inputs for each test file."""

import os
from dataclasses import dataclass

from meshc.confinement import find_files, writable
from meshc.discovery import (
    MAIN,
    MANIFEST,
    TEST_SUFFIX,
    InputFile,
    Inputs,
    ProjectError,
    discover,
    project_root,
    read_file,
)
from meshc.modules.blocks import block_of, split_files, whole_file
from meshc.modules.project import written_entry
from meshc.modules.support_files import ExtendedFile, support_files, with_support

SNAPSHOTS = ".snap"


@dataclass(frozen=True, slots=True)
class Selection:
    """A project directory and its selected test files.

    `files` are display paths, which are relative if they are under the current directory.
    """

    root: str
    files: list[str]


def select(path: str | None) -> Selection:
    """Find the test files at `path`, which is a file or a directory (default: the current one).

    Raises ProjectError if the path does not exist or is not in a project.
    """
    target = os.path.abspath(path if path is not None else os.curdir)
    if not os.path.exists(target):
        raise ProjectError(f"Test target '{path}' does not exist")
    is_file = os.path.isfile(target)
    if is_file and not target.endswith(TEST_SUFFIX):
        raise ProjectError(f"'{path}' is not a directory or a .test.mpl file")
    start = os.path.dirname(target) if is_file else target
    root = project_root(start)
    if root is None:
        if path is not None:
            raise ProjectError(
                f"Could not resolve a Mesh project root for test target '{target}'; "
                f"no {MANIFEST} or {MAIN[0]} was found there or above (those of other users are "
                "ignored)"
            )
        root = target
    files = [target] if is_file else _below(target, TEST_SUFFIX)
    return Selection(root, [_display_path(file) for file in files])


def select_all(root: str) -> list[str]:
    """Return the display paths of all test files of a project. Raises ProjectError."""
    return [_display_path(file) for file in _below(os.path.abspath(root), TEST_SUFFIX)]


def snapshots_of(file: str) -> str:
    """Return the path of a test file's snapshot file. Raises ProjectError if it is a link."""
    directory, name = os.path.split(file)
    return writable(directory, name.removesuffix(".mpl") + SNAPSHOTS)


def orphaned_snapshots(path: str | None) -> list[str]:
    """Return the snapshot files under `path` (default: `.`) whose test files no longer exist.

    Raises ProjectError if a directory cannot be read.
    """
    target = os.path.abspath(path if path is not None else os.curdir)
    if os.path.isfile(target):
        return []
    snapshots = _below(target, TEST_SUFFIX.removesuffix(".mpl") + SNAPSHOTS)
    return [
        _display_path(file)
        for file in snapshots
        if not os.path.exists(file.removesuffix(SNAPSHOTS) + ".mpl")
    ]


def project_modules(root: str) -> Inputs:
    """Return the modules of a project except its entry module, which each test file replaces.

    The modules include their support files. Raises ProjectError for an unreadable file, a misplaced
    support file or an invalid manifest.
    """
    inputs = discover(root)
    entry = written_entry(inputs)
    files = with_support(inputs.files, support_files(root), entry)
    inputs.files = [file for file in split_files(files) if file.relative != entry]
    return inputs


def own_files(project: Inputs) -> list[InputFile]:
    """Return the project's own files among the result of `project_modules`, as they are on disk."""
    files = (whole_file(f) for f in project.files if f.package is None and not block_of(f))
    return [file.original if isinstance(file, ExtendedFile) else file for file in files]


def with_tests(path: str) -> Inputs:
    """Return the project around `path`, with the test files at `path` and all support files.

    The result suits a `Workspace`. Raises the errors of `select` and `discover`.
    """
    selection = select(path)
    inputs = discover(_display_path(selection.root))
    tests = [program_of(inputs, file).files[-1] for file in selection.files]
    inputs.files += *support_files(inputs.root), *tests
    return inputs


def program_of(project: Inputs, file: str) -> Inputs:
    """Return the inputs with `file` as the entry file. Raises ProjectError if it is unreadable."""
    relative = os.path.relpath(file, project.root).replace(os.sep, "/")
    files = [*project.files, InputFile(relative, file, read_file(file, file))]
    return Inputs(project.root, False, project.manifest, files, relative)


def _below(directory: str, suffix: str) -> list[str]:
    root = project_root(directory)
    # The tests of a nested project, such as an earlier release, need that project's modules.
    relative_paths = find_files(directory, suffix, root=root, nested_projects=root is None)
    return [os.path.join(directory, *parts) for parts in relative_paths]


def _display_path(path: str) -> str:
    relative = os.path.relpath(path)
    return path if relative.startswith(os.pardir) else relative
