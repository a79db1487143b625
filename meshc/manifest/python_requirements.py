"""Checks of the Python packages that `[python] requires` lists in `mesh.toml`."""

from __future__ import annotations

import importlib.metadata
import sys

from packaging.requirements import InvalidRequirement, Requirement

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.manifest.schema import read
from meshc.source import Source, Span


def missing(manifest: bytes, shown: str) -> list[Diagnostic]:
    """Return a warning (W0007) for each requirement that this environment does not satisfy.

    `shown` is the path of the manifest, for display.
    """
    text = manifest.decode("utf-8")
    found = []
    for written in read(manifest, shown).requires:
        problem = _problem(written)
        if problem:
            start = max(text.find(written), 0)
            span = Span(start, start + len(written))
            helps = ["run `meshc deps` to install the required packages"]
            found.append(
                Diagnostic(
                    "W0007", problem, Source(shown, text), span, helps=helps, severity="warning"
                )
            )
    return found


def _problem(written: str) -> str:
    """Return why a requirement is invalid or unsatisfied, or an empty string if it is met."""
    try:
        requirement = Requirement(written)
    except InvalidRequirement:
        return f"`{written}` is not a valid pip requirement"
    if requirement.marker is not None and not requirement.marker.evaluate():
        return ""
    try:
        version = importlib.metadata.version(requirement.name)
    except importlib.metadata.PackageNotFoundError:
        return f"the Python package `{requirement.name}` is not installed in {sys.prefix}"
    if requirement.specifier.contains(version, prereleases=True):
        return ""
    return f"`{requirement.name}` in {sys.prefix} is {version}; expected {requirement.specifier}"
