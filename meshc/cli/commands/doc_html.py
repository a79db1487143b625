"""`meshc doc --html`: generate a website from the documents, the library and a project."""

import os
from pathlib import Path

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.discovery import MAIN, MANIFEST, ProjectError, discover
from meshc.reporting.reporter import Reporter
from meshc.tools.docsite.generate import write_site
from meshc.types.typed import TypedModule


def site(directory: str, project: str | None, *, no_color: bool = False) -> int:
    """Write the site to `directory`, and return the exit status.

    `project` is a directory or a file. It defaults to the current directory, if that is a project.
    """
    reporter = Reporter(no_color=no_color)
    if project is None and any(os.path.isfile(name) for name in (*MAIN, MANIFEST)):
        project = "."
    try:
        title, modules = "", list[TypedModule]()
        if project is not None:
            modules = analyse_program(discover(project), needs_main=False).modules
            title = Path(project).resolve().stem
        count = write_site(Path(directory), title, modules)
    except CompilationFailed as failed:
        return reporter.failure(str(failed), failed.diagnostics)
    except ProjectError as error:
        return reporter.project_error(error)
    except OSError as error:
        return reporter.failure(f"cannot write the site: {error.strerror}: '{error.filename}'")
    reporter.status(f"wrote {count} pages; open {os.path.join(directory, 'index.html')}")
    return 0
