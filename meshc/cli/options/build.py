"""`meshc build`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, add_diagnostics

HELP = "compile a project to one runnable file"
DESCRIPTION = (
    "Compile a project to one runnable file, DIR/<name of DIR>, and its modules "
    "to .pyc files below DIR/target."
)


def add_options(parser: Parser) -> None:
    add_diagnostics(parser)
    parser.add_argument("path", metavar="DIR", help="a project directory or a .mpl file")
    parser.add_argument("-o", "--output", metavar="PATH", help="where to write the runnable file")
    parser.add_argument(
        "--emit",
        choices=["python"],
        help="print the program as Python source instead of writing files",
    )
    parser.add_argument(
        "--opt-level",
        type=_level,
        default=0,
        metavar="N",
        help="0 for debugging (the default), 1 or more to optimise",
    )
    parser.add_argument(
        "--target", metavar="TRIPLE", help="accepted and ignored: byte code is portable"
    )
    parser.add_argument("--emit-llvm", action="store_true", help="accepted and ignored")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.build import build

    return build(options)


def _level(text: str) -> int:
    if not text.isascii() or not text.isdigit():
        raise argparse.ArgumentTypeError(f"invalid value '{text}' for '--opt-level <N>'")
    return int(text)
