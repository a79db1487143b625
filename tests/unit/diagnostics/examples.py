"""Helpers that compile the examples in the error catalogue."""

import re

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.diagnostics import catalogue
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.discovery import InputFile, Inputs
from meshc.syntax.soft_keywords import is_test_file
from meshc.tools.python_signatures.checking import check_signatures

_FENCE = re.compile(r"^```mesh ?([^\n]*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def example_files(code: str, name: str) -> dict[str, str]:
    """Return the files of a page's `Wrong` or `Right` example by path, or an empty dict."""
    _, heading, rest = catalogue.page(code).text.partition(f"## {name}\n")
    section = rest.partition("\n## ")[0] if heading else ""
    return {path or "main.mpl": text for path, text in _FENCE.findall(section)}


EMITTED_CODES = [
    code for code in catalogue.codes() if example_files(code, "Wrong") and not code.startswith("H")
]


def reported(files: dict[str, str]) -> list[Diagnostic]:
    """Return the diagnostics for a project, including those for its `@python` declarations."""
    inputs = [InputFile(path, path, text.encode()) for path, text in sorted(files.items())]
    project = Inputs("project", False, None, inputs, *filter(is_test_file, files))
    try:
        analysis = analyse_program(project)
    except CompilationFailed as failed:
        return failed.diagnostics
    return analysis.warnings + check_signatures(analysis.modules, project)
