"""`meshc python`: generate Mesh declarations for a Python module, function, class or value."""

import os
from importlib.util import find_spec

from meshc.cli.commands.explain import print_page
from meshc.discovery import ProjectError, discover, project_root
from meshc.modules.project import python_setup
from meshc.reporting.reporter import Reporter
from meshc.source import Source
from meshc.tools.formatter import format_source
from meshc.tools.python_signatures.inspector_client import run_query
from meshrt.system.terminal import escape_lines


def python(name: str) -> int:
    """Print the declarations for a dotted Python name, and return the exit status."""
    package = name.partition(".")[0]
    # Inspecting a module runs it. Files in the current directory must not shadow an installed
    # package or its optional imports.
    is_installed = package.isidentifier() and package != "__main__" and find_spec(package)
    try:
        root = None if is_installed else project_root(os.getcwd())
        setup = None if root is None else python_setup(discover(root, packages=False))
        text = run_query(name, "" if is_installed else os.getcwd(), setup)
        return print_page(escape_lines(format_source(Source(name, text)) or text))
    except ProjectError as reason:
        return Reporter().failure(str(reason))
