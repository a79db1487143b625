"""`meshc fmt`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, UsageError, whole_number

HELP = "lay programs out in the one standard form"
DESCRIPTION = (
    "Lay out the .mpl files at PATH, files or directories, in the one standard "
    "form; with `-`, read a program from standard input and print it formatted. A file with "
    "syntax errors is left as it is."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("paths", metavar="PATH", nargs="+", help="a directory, a .mpl file, or -")
    parser.add_argument(
        "--check",
        action="store_true",
        help="write nothing; name the files that would change, and fail if there are any",
    )
    parser.add_argument(
        "--diff", action="store_true", help="as --check, but print what would change"
    )
    parser.add_argument(
        "--line-width",
        type=whole_number("a number from 1"),
        default=100,
        metavar="N",
        help="break lines that are longer (100)",
    )
    parser.add_argument(
        "--indent-size",
        type=whole_number("a number from 1"),
        default=2,
        metavar="N",
        help="blanks of a level (2)",
    )
    parser.add_argument("--no-color", action="store_true", help="diagnostics without colours")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.fmt import STDIN, Options, format_paths

    if STDIN in options.paths and len(options.paths) > 1:
        raise UsageError(f"'{STDIN}' stands for standard input and goes with no other path")
    return format_paths(
        options.paths,
        Options(
            check=options.check,
            diff=options.diff,
            width=options.line_width,
            indent=options.indent_size,
            no_color=options.no_color,
        ),
    )
