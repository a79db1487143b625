"""The optimizer options that `meshc run`, `meshc build` and `meshc test` share.

The functions import the optimizer only when one of the options is used, so `--help` and a run from
the cache do not load the compiler.
"""

import argparse

from meshc.cli.parser import Parser, UsageError
lazy from meshc.optimize.pipeline import ALL_PASSES, CHECKED_BUILDS, PASSES


def add_optimizer_options(parser: Parser) -> None:
    """Add `--no-optimize` and `--disable-pass` to a command."""
    parser.add_argument("--no-optimize", action="store_true", help="disable all optimizer passes")
    parser.add_argument(
        "--disable-pass",
        action="append",
        default=[],
        metavar="NAME",
        help="disable one optimizer pass (repeatable; see meshc build --list-passes)",
    )


def disabled_passes(options: argparse.Namespace) -> frozenset[str]:
    """Return the names of the passes that the command line disables.

    Raises:
        UsageError: `--disable-pass` names an unknown pass.
    """
    for name in options.disable_pass:
        require_pass(name, "--disable-pass")
    if options.no_optimize:
        return ALL_PASSES
    return frozenset(options.disable_pass)


def require_pass(name: str, option: str) -> None:
    """Raise UsageError unless `name`, the argument of `option`, is an optimizer pass."""
    if name not in ALL_PASSES and name not in CHECKED_BUILDS:
        names = ", ".join(pass_.name for pass_ in PASSES)
        raise UsageError(f"argument {option}: unknown pass '{name}'. The passes are: {names}")
