"""`meshc build`: compile a program to an executable file and `.pyc` modules."""

import argparse
import ast
import os
import sys

from meshc.build import artifact
from meshc.build.pipeline import CompilationFailed, analyse_program, lower_program
from meshc.cli.commands.explain import print_page
from meshc.cli.compile import compile_or_report
from meshc.cli.dependency_check import directory_of
from meshc.confinement import relative_path
from meshc.discovery import Inputs, ProjectError, discover
from meshc.modules.naming import python_name
from meshc.optimize.pipeline import PASSES
from meshc.reporting.reporter import Reporter
from meshrt.system.terminal import escape_controls


def build(options: argparse.Namespace, disabled: frozenset[str]) -> int:
    """Build a program without the optimizer passes in `disabled`, and return the exit status."""
    reporter = Reporter(json=options.json, no_color=options.no_color)
    if options.target is not None:
        reporter.status("warning: --target is ignored: bytecode runs on any machine")
    if options.emit_llvm:
        reporter.status("warning: --emit-llvm is ignored: try --emit python")
    try:
        inputs = discover(options.path)
        if options.emit == "python":
            return _emit_python(inputs, reporter, disabled)
        program = compile_or_report(inputs, reporter, disabled)
        if program is None:
            return 1
        output = options.output or artifact.default_output(options.path)
        packages = _package_directories(inputs)
        artifact.write_runnable(program, output, packages)
        second = None if options.output else artifact.real_name_output(options.path)
        if second is not None:
            artifact.write_runnable(program, second, packages)
        artifact.write_unpacked(program, artifact.unpacked_directory(options.path, output))
    except ProjectError as error:
        return reporter.project_error(error)
    reporter.status(f"  Compiled: {output}")
    if sys.platform == "win32":
        # Windows ignores the shell script at the start of the file.
        reporter.status(f"  Run it with: python {output}")
    return 0


def _package_directories(inputs: Inputs) -> list[str]:
    """Return the directories of a program's dependencies, relative to the program's own."""
    roots = dict.fromkeys(file.package.root for file in inputs.files if file.package)
    directory = os.path.realpath(directory_of(inputs))
    return [relative_path(os.path.realpath(root), directory) for root in roots]


def list_passes() -> int:
    """Print the name and summary of each optimizer pass in order, and return the exit status."""
    width = max(len(pass_.name) for pass_ in PASSES)
    return print_page("".join(f"{pass_.name:{width}}  {pass_.summary}\n" for pass_ in PASSES))


def _emit_python(inputs: Inputs, reporter: Reporter, disabled: frozenset[str]) -> int:
    """Print the Python source of every module."""
    try:
        analysis = analyse_program(inputs)
    except CompilationFailed as failed:
        return reporter.failure(str(failed), failed.diagnostics)
    reporter.diagnostics(analysis.warnings)
    modules = [
        escape_controls(
            f"# {python_name(module.name)}: Mesh module {module.name}, {module.source.path}"
        )
        + f"\n\n{ast.unparse(tree)}\n"
        for module, tree in lower_program(analysis, disabled)
    ]
    return print_page("\n\n".join(modules))
