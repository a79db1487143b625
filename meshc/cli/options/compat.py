"""Command-line arguments of `meshc compat`."""

import argparse

from meshc.cli.parser import Parser, UsageError
lazy from meshc.cli.commands.compat import compat
lazy from meshc.cli.commands.compat_store import compat_store
lazy from meshrt.system.settings import STORE, InvalidSetting, StoreUrl

HELP = "check that a build fits another build or a store"
DESCRIPTION = (
    "Compare two versions of a program before a rolling upgrade. Each difference in entities, "
    "services, workflows, steps, signals, remotely callable functions, names, groups and their "
    "types is reported as safe, staged or breaking, with advice. Without OLD, compare NEW with the "
    "schemas and the data in a store, as its start-up would. The exit status is 0 if all "
    "differences are safe, 3 if one is staged, and 1 if one is breaking or a program has errors."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "old", metavar="OLD", nargs="?", help="the deployed project directory or .mpl file"
    )
    parser.add_argument("new", metavar="NEW", help="the project directory or .mpl file to deploy")
    parser.add_argument(
        "--store",
        metavar="URL",
        help="the store to compare with (default: $MESH_STORE, or .mesh/store.db)",
    )
    parser.add_argument(
        "--strict", action="store_true", help="exit with 1 instead of 3 if a difference is staged"
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def _store_setting(url: str | None) -> str | None:
    try:
        return STORE.get() if url is None else StoreUrl("--store").validated(url)
    except InvalidSetting as error:
        raise UsageError(str(error)) from None


def execute(options: argparse.Namespace) -> int:
    if options.old is None:
        setting = _store_setting(options.store)
        return compat_store(setting, options.new, strict=options.strict, no_color=options.no_color)
    if options.store is not None:
        raise UsageError("--store cannot be combined with OLD")
    return compat(options.old, options.new, strict=options.strict, no_color=options.no_color)
