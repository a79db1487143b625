"""`meshc dap`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "serve the debugger of an editor"
DESCRIPTION = (
    "The debug adapter: it speaks the Debug Adapter Protocol on standard input and output. "
    "Editors start it themselves. Needs debugpy: pip install 'mesh-lang-py[debug]'."
)


def add_options(parser: Parser) -> None:
    """There is nothing to choose."""


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.dap import dap

    return dap()
