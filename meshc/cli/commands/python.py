"""`meshc python`: generate a draft Mesh declaration for a Python function, class or value."""

from __future__ import annotations

import os
from importlib.util import find_spec

from meshc.cli.commands.explain import print_page
from meshc.discovery import ProjectError, discover, project_root
from meshc.modules.project import python_setup
from meshc.reporting.reporter import Reporter
from meshc.tools.python_signatures.generate import Unknown, propose
from meshrt.system.terminal import escape_lines


def python(name: str) -> int:
    """Print a declaration for the named function, class or value, and return the exit status."""
    package = name.partition(".")[0]
    # Inspecting a module runs it. Files in the current directory must not shadow an installed
    # package or its optional imports.
    is_installed = package.isidentifier() and package != "__main__" and find_spec(package)
    try:
        root = None if is_installed else project_root(os.getcwd())
        setup = None if root is None else python_setup(discover(root, packages=False))
        declaration = propose(name, "" if is_installed else os.getcwd(), setup)
        return print_page(escape_lines(declaration) + "\n")
    except (ProjectError, Unknown) as reason:
        return Reporter().failure(str(reason))
