"""Command output on standard error: diagnostics, status lines and the final error."""

import sys
from collections.abc import Iterable
lazy from json import dumps

from meshc import ProjectError
from meshrt.system import settings
lazy from meshc.diagnostics import limited, render, render_json
lazy from meshc.diagnostics.diagnostic import Diagnostic
lazy from meshc.manifest.schema import ManifestError
lazy from meshc.reporting.github_annotations import annotation, annotation_of
lazy from meshrt.system.redaction import hide_passwords
lazy from meshrt.system.terminal import escape_controls, safe_line

FAILURE_CODE = "C0001"


class Reporter:
    """Writer of diagnostics and status messages.

    Args:
        json: Write only JSON objects, one per line, instead of human-readable text.
        no_color: Disable colours.
        annotates: Also write GitHub Actions annotations.
    """

    def __init__(
        self, *, json: bool = False, no_color: bool = False, annotates: bool = False
    ) -> None:
        self.json = json
        self.annotates = annotates
        self._printed_texts: set[str] = set()
        self.terminal = _is_terminal()
        self.color = not json and not no_color and wants_colour(self.terminal)

    def diagnostics(self, diagnostics: Iterable[Diagnostic]) -> None:
        """Print diagnostics, skipping duplicates and those beyond the limit."""
        for diagnostic in limited(diagnostics):
            text = render_json(diagnostic) if self.json else render(diagnostic, color=self.color)
            if text in self._printed_texts:
                continue
            self._printed_texts.add(text)
            _write(text + "\n")
            if self.annotates:
                _write(annotation_of(diagnostic))

    def annotate(self, path: str, line: int, message: str) -> None:
        """Write a GitHub annotation for an already reported problem, if annotations are on."""
        if self.annotates:
            _write(annotation(path, line, message))

    def stored_warnings(self, texts: tuple[str, str]) -> None:
        """Print cached warnings. `texts` holds their uncoloured and coloured renderings."""
        plain, coloured = texts
        _write(coloured if self.color else plain)

    def failure(self, message: str, diagnostics: Iterable[Diagnostic] = ()) -> int:
        """Show the diagnostics, then `message` as one escaped line. Return the exit status 1."""
        diagnostics = list(diagnostics)
        self.diagnostics(diagnostics)
        if self.json:
            last: dict[str, object] = {
                "code": FAILURE_CODE,
                "severity": "error",
                "message": hide_passwords(message),
                "file": "",
                "spans": [],
                "fix": None,
                "notes": [],
            }
            line = dumps(last, ensure_ascii=False, separators=(",", ":"))
            _write(escape_controls(line) + "\n")
        else:
            if diagnostics and self.terminal:
                _write(f"Run `meshc explain {diagnostics[0].code}` for more information.\n")
            _write(f"error: {safe_line(message)}\n")
        return 1

    def project_error(self, error: ProjectError) -> int:
        """Report a project error, with its manifest diagnostics if any. Return the exit status
        1.
        """
        diagnostics = error.diagnostics if isinstance(error, ManifestError) else ()
        return self.failure(str(error), diagnostics)

    def status(self, line: str) -> None:
        """Write one line of progress, escaped by `safe_line`. JSON output omits it."""
        if not self.json:
            _write(safe_line(line) + "\n")


def wants_colour(terminal: bool) -> bool:
    """Return whether to use colours.

    In order of precedence: MESH_COLOR=always|never, a non-empty NO_COLOR, a non-empty FORCE_COLOR,
    and whether the output is a terminal.
    """
    choice = settings.COLOR.get()
    if choice != "auto":
        return choice == "always"
    if settings.NO_COLOR.is_set():
        return False
    if settings.FORCE_COLOR.is_set():
        return True
    return terminal and settings.TERM.get() != "dumb"


def _is_terminal() -> bool:
    try:
        return sys.stderr.isatty()
    except AttributeError, ValueError:
        return False


def _write(text: str) -> None:
    try:
        # Escape characters that the terminal cannot encode, instead of raising an exception.
        binary = getattr(sys.stderr, "buffer", None)
        if binary is None:
            sys.stderr.write(text)
        else:
            sys.stderr.flush()
            binary.write(text.encode(sys.stderr.encoding or "utf-8", "backslashreplace"))
        sys.stderr.flush()
    except OSError, ValueError, AttributeError:
        # Standard error is closed. The exit status still reports the result.
        return


def internal_error_text(error: Exception) -> str:
    """Describe a crash of the compiler in one line, including the notes of the exception."""
    advice = [
        "this is a bug in Mesh, please report it",
        *getattr(error, "__notes__", ()),
        "MESH_CRASH=full shows the traceback",
    ]
    return f"internal compiler error: {type(error).__name__}: {error} ({'; '.join(advice)})"
