"""Command-line arguments of `meshc repl`."""

import argparse

from meshc.cli.parser import Parser, add_cookie
from meshc.cli.preloading import preload
lazy from meshc.cli.commands.repl import repl

HELP = "start an interactive session"
DESCRIPTION = (
    "Start the Mesh REPL, which evaluates each input and prints its value and type. Inputs can "
    "import the modules of the project at PATH, or of the project that contains the current "
    "directory. With piped input, the REPL prints no prompts and exits with 1 if any input fails."
)


def add_options(parser: Parser) -> None:
    parser.epilog = (
        "In a command such as `:kill PID`, PID is a pid as `:ps` prints it, its last number, a "
        "local or global name, or a variable. The process must run on the session's node. "
        "On a terminal, Tab completes names, a multi-line input is edited as a whole, and the "
        "history is saved in `~/.mesh_repl_history`. With `TERM=dumb`, there is no completion or "
        "history recall."
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")
    parser.add_argument(
        "--node",
        metavar="NODE",
        help="evaluate on a node with MESH_REPL=allow: name@host:port, or a forwarded host:port",
    )
    add_cookie(parser)
    parser.add_argument(
        "path",
        metavar="PATH",
        nargs="?",
        help="a project directory, or a .mpl file whose definitions are loaded",
    )


def execute(options: argparse.Namespace) -> int:
    preload("meshc.cli.commands.repl")
    return repl(options)
