"""The examples on the pages of errors, compiled."""

from __future__ import annotations

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.diagnostics import catalogue
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.discovery import InputFile, Inputs
from meshc.tools.python_signatures.checking import check_signatures

GIVEN = [
    code for code in catalogue.codes() if catalogue.page(code).given and not code.startswith("H")
]


def reported(files: dict[str, str]) -> list[Diagnostic]:
    """What is reported of a project of these files, also of its declarations of Python code."""
    inputs = [InputFile(path, path, text.encode()) for path, text in sorted(files.items())]
    try:
        analysis = analyse_program(Inputs("project", False, None, inputs))
    except CompilationFailed as failed:
        return failed.diagnostics
    return analysis.warnings + check_signatures(analysis.modules, "project")
