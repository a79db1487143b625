"""GitHub Actions annotations: workflow commands that attach a message to a source line.

https://docs.github.com/actions/reference/workflows-and-actions/workflow-commands
"""

import os

from meshc.confinement import is_within
from meshrt.system import settings
from meshrt.system.redaction import hide_url_credentials
from meshrt.system.terminal import escape_lines
lazy from meshc.diagnostics.diagnostic import Diagnostic

_KINDS = {"error": "error", "warning": "warning", "hint": "notice"}


def annotation(path: str, line: int, message: str, kind: str = "error", **place: int | str) -> str:
    """Return the workflow command that attaches a message to a line of a file.

    Keyword arguments add properties such as `col`, `endLine` and `title`.
    """
    place = {"file": _in_repository(path), "line": line, **place}
    properties = ",".join(f"{name}={_property(str(value))}" for name, value in place.items())
    return f"::{kind} {properties}::{_data(message)}\n"


def annotation_of(diagnostic: Diagnostic) -> str:
    """Return the workflow command for a compiler diagnostic."""
    line, column = diagnostic.source.position(diagnostic.span.start)
    end_line, end_column = diagnostic.source.position(diagnostic.span.end)
    place: dict[str, int | str] = {"endLine": end_line, "title": diagnostic.code}
    if end_line == line:
        # GitHub accepts columns only for single-line spans.
        place |= {"col": column, "endColumn": end_column}
    message = "\n".join([diagnostic.message, *filter(None, [diagnostic.label]), *diagnostic.helps])
    return annotation(diagnostic.source.path, line, message, _KINDS[diagnostic.severity], **place)


def _in_repository(path: str) -> str:
    """Return `path` relative to the repository root, since a step may run in a subdirectory."""
    root = settings.GITHUB_WORKSPACE.get()
    absolute_path = os.path.abspath(path)
    if root and is_within(absolute_path, os.path.abspath(root)):
        return os.path.relpath(absolute_path, root)
    return os.path.normpath(path)


def _data(text: str) -> str:
    text = hide_url_credentials(text).replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A")
    return escape_lines(text)


def _property(text: str) -> str:
    return _data(text).replace(":", "%3A").replace(",", "%2C")
