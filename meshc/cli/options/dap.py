"""Command-line arguments of `meshc dap`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.dap import dap

HELP = "start the debug adapter"
DESCRIPTION = (
    "Start the debug adapter, which uses the Debug Adapter Protocol on standard input and output. "
    "Editors run this command automatically. Requires debugpy: pip install 'mesh-lang-py[debug]'."
)


def add_options(parser: Parser) -> None:
    """Do nothing: this command has no options."""


def execute(options: argparse.Namespace) -> int:
    return dap()
