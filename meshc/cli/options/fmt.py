"""Command-line arguments of `meshc fmt`."""

import argparse

from meshc.cli.parser import Parser, UsageError, add_number
lazy from meshc.cli.commands.fmt import STDIN, Options, format_paths

HELP = "format source files"
DESCRIPTION = (
    "Format the .mpl files at each PATH in place, except those in hidden paths and `target`. With "
    "`-`, format standard input to standard output. The result has LF line endings and no byte "
    "order mark."
)


def add_options(parser: Parser) -> None:
    parser.epilog = (
        "A file with syntax errors is reported and left unchanged. The other files are still "
        "formatted, and the exit status is 1. For pre-commit, add a local hook with `entry: meshc "
        "fmt --check`, `language: system` and `files: \\.mpl$`. With --diff or `-`, control "
        "characters are escaped only on a terminal. A pipe or a file receives the exact bytes."
    )
    parser.add_argument("paths", metavar="PATH", nargs="+", help="a directory, a .mpl file, or -")
    parser.add_argument(
        "--check",
        action="store_true",
        help="do not write files; list those that would change, and exit with 1 if there are any",
    )
    parser.add_argument(
        "--diff", action="store_true", help="like --check, but print a diff of the changes"
    )
    add_number(parser, "--line-width", 100, "maximum line width")
    add_number(parser, "--indent-size", 2, "spaces per indentation level")
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def execute(options: argparse.Namespace) -> int:
    if STDIN in options.paths and len(options.paths) > 1:
        raise UsageError(f"'{STDIN}' (standard input) cannot be combined with other paths")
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
