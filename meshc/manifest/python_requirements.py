"""Checks of the Python packages that `[python] requires` lists in `mesh.toml`."""

import importlib.metadata
import sys

from packaging.requirements import InvalidRequirement, Requirement

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.manifest.schema import read
from meshc.source import Span


def missing(manifest: bytes, display_path: str) -> list[Diagnostic]:
    """Return a warning (W0007) for each requirement that this environment does not satisfy.

    `display_path` identifies the manifest in messages.
    """
    parsed = read(manifest, display_path)
    source = parsed.text
    warnings = []
    for requirement in parsed.requires:
        problem = _problem(requirement)
        if problem:
            start = max(source.text.find(requirement), 0)
            span = Span(start, start + len(requirement))
            helps = ["run `meshc deps` to install the required packages"]
            warnings.append(
                Diagnostic("W0007", problem, source, span, helps=helps, severity="warning")
            )
    return warnings


def _problem(requirement_text: str) -> str:
    """Return why a requirement is invalid or unsatisfied, or an empty string if it is met."""
    try:
        requirement = Requirement(requirement_text)
    except InvalidRequirement:
        return f"`{requirement_text}` is not a valid pip requirement"
    if requirement.marker is not None and not requirement.marker.evaluate():
        return ""
    try:
        version = importlib.metadata.version(requirement.name)
    except importlib.metadata.PackageNotFoundError:
        return f"the Python package `{requirement.name}` is not installed in {sys.prefix}"
    if requirement.specifier.contains(version, prereleases=True):
        return ""
    return f"`{requirement.name}` in {sys.prefix} is {version}; expected {requirement.specifier}"
