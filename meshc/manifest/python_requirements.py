"""The Python packages that a project requires: `[python] requires` in its `mesh.toml`."""

from __future__ import annotations

import importlib.metadata
import sys

from packaging.requirements import InvalidRequirement, Requirement

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.manifest.schema import read
from meshc.source import Source, Span


def missing(manifest: bytes, shown: str) -> list[Diagnostic]:
    """A warning for each package that this environment lacks, or has in another version. `shown` is
    the path of the manifest."""
    text = manifest.decode("utf-8")
    found = []
    for written in read(manifest, shown).requires:
        problem = _problem(written)
        if problem:
            start = max(text.find(written), 0)
            span = Span(start, start + len(written))
            helps = ["`meshc deps` installs what is listed here"]
            found.append(
                Diagnostic(
                    "W0007", problem, Source(shown, text), span, helps=helps, severity="warning"
                )
            )
    return found


def _problem(written: str) -> str:
    """What is wrong with a requirement here, if anything is."""
    try:
        requirement = Requirement(written)
    except InvalidRequirement:
        return f"`{written}` is no requirement as pip knows them"
    if requirement.marker is not None and not requirement.marker.evaluate():
        return ""
    try:
        version = importlib.metadata.version(requirement.name)
    except importlib.metadata.PackageNotFoundError:
        return f"there is no Python package `{requirement.name}` in {sys.prefix}"
    if requirement.specifier.contains(version, prereleases=True):
        return ""
    return f"`{requirement.name}` in {sys.prefix} is {version}, and not {requirement.specifier}"
