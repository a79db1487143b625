"""Command-line arguments of `meshc dap`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.dap import dap

HELP = "start the debug adapter"
DESCRIPTION = (
    "Start the debug adapter, which uses the Debug Adapter Protocol on standard input and output. "
    "Editors run this command automatically. It runs the adapter of debugpy with the same Python "
    "as meshc, and requires the extra `debug`."
)


def add_options(parser: Parser) -> None:
    parser.epilog = (
        "In the launch configuration, run the Python module `meshc` with two arguments: "
        '`run` and the path of the program. Set `"pythonArgs": ["-P"]`, so that Python does '
        'not import files from the current directory. Add the rule `{"module": "meshrt", '
        '"include": false}` to skip the runtime when you step through code.'
    )


def execute(options: argparse.Namespace) -> int:
    return dap()
