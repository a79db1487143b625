"""`meshc repl`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, add_cookie

HELP = "evaluate what you type"
DESCRIPTION = (
    "The Mesh REPL: it evaluates what you type, and shows values with their types. Inputs may use "
    "the modules of the project around the current directory, or of PATH. From a pipe it reads "
    "inputs without prompts, and gives 1 if one of them failed."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("--no-color", action="store_true", help="diagnostics without colours")
    parser.add_argument(
        "--node",
        metavar="NODE",
        help="evaluate on a running node, name@host:port, that was started with MESH_REPL=allow",
    )
    add_cookie(parser)
    parser.add_argument(
        "path",
        metavar="PATH",
        nargs="?",
        help="a project directory, or a .mpl file whose definitions are loaded",
    )


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.repl import repl

    return repl(options)
