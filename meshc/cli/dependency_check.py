"""Manifest and dependency warnings for the commands that compile a project."""

import os

from meshc.discovery import MANIFEST, Inputs, may_depend
lazy from meshc.diagnostics.diagnostic import Diagnostic
lazy from meshc.manifest.graph import manifest_in
lazy from meshc.manifest.installed import package_directories
lazy from meshc.manifest.python_requirements import missing
lazy from meshc.manifest.schema import read


def missing_packages(inputs: Inputs) -> list[Diagnostic]:
    """Return a warning for each required Python package that is not installed.

    The requirements of dependencies are included. Raises ProjectError for an invalid manifest.
    """
    if inputs.manifest is None:
        return []
    manifests = {os.path.join(inputs.root, MANIFEST): inputs.manifest}
    if may_depend(inputs.manifest):
        for root in package_directories(inputs.root).values():
            manifest = manifest_in(root)
            if manifest is not None:
                manifests[manifest.text.path] = manifest.text.text.encode()
    warnings = []
    for path, data in manifests.items():
        if b"[python]" in data:
            warnings += missing(data, path)
    return warnings


def manifest_warnings(inputs: Inputs) -> tuple[Diagnostic, ...]:
    """Return a warning for each unknown manifest key. Raises ProjectError if it is invalid."""
    if inputs.manifest is None:
        return ()
    return read(inputs.manifest, f"{inputs.root.rstrip('/')}/{MANIFEST}").warnings


def directory_of(inputs: Inputs) -> str:
    """Return the directory that contains a program's Python files."""
    path = os.path.abspath(inputs.root)
    return path if os.path.isdir(path) else os.path.dirname(path)
