"""Compilation for commands, which reports errors instead of raising them."""

from meshc.build.incremental import compile_program
from meshc.build.pipeline import CompilationFailed, render_warnings
from meshc.build.program import Program
from meshc.cli.dependency_check import manifest_warnings, missing_packages
from meshc.discovery import Inputs, ProjectError
from meshc.reporting.reporter import Reporter


def compile_or_report(
    inputs: Inputs, reporter: Reporter, disabled: frozenset[str] = frozenset()
) -> Program | None:
    """Return the compiled program, or report its errors and return None."""
    try:
        program, warnings = compile_program(inputs, disabled)
    except CompilationFailed as failed:
        reporter.failure(str(failed), failed.diagnostics)
        return None
    except ProjectError as error:
        reporter.project_error(error)
        return None
    of_manifest = manifest_warnings(inputs)
    program.warnings = (
        program.warnings[0] + render_warnings(of_manifest, color=False),
        program.warnings[1] + render_warnings(of_manifest, color=True),
    )
    reporter.diagnostics([*warnings, *of_manifest, *missing_packages(inputs)])
    return program
