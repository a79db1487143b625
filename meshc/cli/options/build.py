"""Command-line arguments of `meshc build`."""

import argparse

from meshc.cli.optimizer_options import add_optimizer_options, disabled_passes, require_pass
from meshc.cli.parser import Parser, UsageError, add_diagnostics
from meshc.cli.preloading import preload, stop_collecting
lazy from meshc.cli.commands.build import build, list_passes
lazy from meshc.optimize.pipeline import ALL_PASSES, passes_after

HELP = "compile a project to a single executable file"
DESCRIPTION = (
    "Compile a project to a single executable file, and write its modules as .pyc files to "
    "`target/NAME` in the project."
)


def add_options(parser: Parser) -> None:
    add_diagnostics(parser)
    parser.add_argument("path", metavar="DIR", nargs="?", help="a project directory or a .mpl file")
    parser.add_argument(
        "-o",
        "--output",
        metavar="PATH",
        help="path of the executable file (default: `shop/shop` for the directory `shop`, and "
        "`app` for `app.mpl`; for `.` or `..`, the file is named `output`, and a copy is "
        "named after the directory)",
    )
    parser.add_argument(
        "--emit",
        choices=["python"],
        help="print the program as Python source instead of writing files",
    )
    parser.add_argument(
        "--after",
        metavar="PASS",
        help="with --emit python: run only the optimizer passes up to and including PASS",
    )
    add_optimizer_options(parser)
    parser.add_argument(
        "--opt-level",
        type=_level,
        metavar="N",
        help="0 is the same as --no-optimize; 1 or more optimizes, which is the default",
    )
    parser.add_argument(
        "--list-passes",
        action="store_true",
        help="list the optimizer passes in order and exit; their names can change between releases",
    )
    parser.add_argument("--target", metavar="TRIPLE", help="ignored, because bytecode is portable")
    parser.add_argument("--emit-llvm", action="store_true", help="ignored; see --emit python")


def execute(options: argparse.Namespace) -> int:
    if options.list_passes:
        return list_passes()
    if options.path is None:
        raise UsageError("the following arguments are required: DIR")
    stop_collecting()
    preload("meshc.cli.commands.build")
    return build(options, _disabled_passes(options))


def _disabled_passes(options: argparse.Namespace) -> frozenset[str]:
    """Return the passes to skip, including those that `--opt-level` and `--after` exclude."""
    disabled = disabled_passes(options)
    if options.opt_level == 0:
        disabled |= ALL_PASSES
    elif options.opt_level is not None and options.no_optimize:
        raise UsageError(f"--no-optimize contradicts --opt-level {options.opt_level}")
    if options.after is None:
        return disabled
    if options.emit is None:
        raise UsageError("--after requires --emit python")
    require_pass(options.after, "--after")
    if options.after in disabled:
        raise UsageError(f"--after {options.after} names a pass that another option disables")
    return disabled | passes_after(options.after)


def _level(text: str) -> int:
    if not text.isascii() or not text.isdigit():
        raise argparse.ArgumentTypeError(f"invalid value '{text}' for '--opt-level <N>'")
    return int(text)
