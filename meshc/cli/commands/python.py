"""`meshc python`: a declaration of Python code to start from."""

from __future__ import annotations

import os

from meshc.cli.commands.explain import print_page
from meshc.cli.report import Reporter
from meshc.tools.python_signatures.generate import Unknown, propose
from meshrt.system.terminal import escape_lines


def python(name: str) -> int:
    """Print a declaration for the function, class or value of that name; gives the exit status."""
    try:
        return print_page(escape_lines(propose(name, os.getcwd())) + "\n")
    except Unknown as reason:
        return Reporter().failure(str(reason))
