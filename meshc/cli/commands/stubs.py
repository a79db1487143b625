"""`meshc stubs`: type stubs for Python code that uses a project."""

import os

from meshc.bindings.modules import bindings
from meshc.bindings.stubs import stub_files
from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.confinement import relative_path, writable
from meshc.discovery import ProjectError, discover
from meshc.importer import package_name
from meshc.reporting.reporter import Reporter
from meshrt.system.atomic_files import overwrite


def stubs(path: str, output: str | None, *, no_color: bool = False) -> int:
    """Write the stub package for the project at `path`, and return the exit status.

    The package is written to `output`, which defaults to the project's parent directory.
    """
    reporter = Reporter(no_color=no_color)
    try:
        inputs = discover(path)
        analysis = analyse_program(inputs, needs_main=False)
    except CompilationFailed as failed:
        return reporter.failure(str(failed), failed.diagnostics)
    except ProjectError as error:
        return reporter.project_error(error)
    reporter.diagnostics(analysis.warnings)
    base = os.path.dirname(os.path.abspath(path)) if output is None else output
    sources = dict(bindings(analysis.effects, inputs, package_name(path)))
    for relative, text in stub_files(sources).items():
        file = os.path.join(base, relative)
        try:
            if output is None and os.path.isdir(path) and os.sep in relative:
                # The first component is the project directory, which may be a symbolic link.
                writable(path, relative.partition(os.sep)[2])
            else:
                writable(base, relative)
            os.makedirs(os.path.dirname(file), exist_ok=True)
            overwrite(file, text.encode())
        except ProjectError as error:
            return reporter.project_error(error)
        except OSError as error:
            return reporter.failure(f"Failed to write '{file}': {error.strerror or error}")
        reporter.status(file if output is not None else relative_path(file))
    return 0
