"""Command-line arguments of `meshc run`."""

import argparse
import sys

from meshc.cli.optimizer_options import add_optimizer_options, disabled_passes
from meshc.cli.parser import Parser, UsageError, add_diagnostics
from meshrt.system import settings
lazy from meshc.cli.commands.run import run
lazy from meshc.cli.commands.run_debug import instrument
lazy from meshc.cli.commands.run_watch import Restarter
lazy from meshc.optimize.pipeline import ALL_PASSES

PORT = "5678"
"""The default port of debugpy clients."""

HELP = "compile and run a program"
DESCRIPTION = (
    "Compile a program in memory and run it. The program uses the standard streams of meshc and "
    "determines its exit status."
)


def add_options(parser: Parser) -> None:
    parser.usage = (
        "meshc run [--halt] [--watch] [--nodes N | --pdb | --debug [PORT] | --profile FILE] "
        "[--json] [--no-color] [--no-optimize] [--disable-pass NAME] PATH [-- ARGS...]"
    )
    parser.epilog = (
        "Arguments after `--` are passed to the program, where `Env.args()` returns them. The "
        "exit status is 1 if the program does not compile or cannot start, or if `main` returns "
        "an `Err`. It is 101 if `main` crashes, and 130 after Ctrl-C."
    )
    add_diagnostics(parser)
    add_optimizer_options(parser)
    parser.add_argument(
        "--halt",
        action="store_true",
        help="exit once main has returned and all actors are idle, even if the program has "
        "started a node",
    )
    parser.add_argument(
        "--watch",
        action="store_true",
        help="restart the program after each change to its Mesh or Python files that has no "
        "errors; cannot be combined with --json, --pdb, --debug or --profile",
    )
    instrument = parser.add_mutually_exclusive_group()
    instrument.add_argument(
        "--nodes",
        type=_nodes,
        metavar="N",
        help="run N nodes as a local cluster, or one per CPU core with auto (default: $MESH_NODES)",
    )
    instrument.add_argument(
        "--pdb",
        action="store_true",
        help="open Python's debugger when `main` or an actor panics; implies --no-optimize",
    )
    instrument.add_argument(
        "--debug",
        nargs="?",
        const=PORT,
        metavar="PORT",
        help=f"wait for a debugger such as VS Code to attach on localhost (default port: "
        f"{PORT}); implies --no-optimize, and requires the extra `debug`",
    )
    instrument.add_argument(
        "--profile",
        metavar="FILE",
        help="print the most expensive functions at exit, and write the full profile to FILE for "
        "`python -m pstats`",
    )
    parser.add_argument(
        "path", metavar="PATH", nargs="?", help="a project directory or a .mpl file"
    )


def execute(options: argparse.Namespace) -> int:
    if options.path is None and options.debug is not None and not options.debug.isdigit():
        # `--debug PATH`, without a port.
        options.path, options.debug = options.debug, PORT
    if options.path is None:
        raise UsageError("the following arguments are required: PATH")
    if options.debug is not None and not options.debug.isdigit():
        raise UsageError(f"argument --debug: not a port: '{options.debug}'")
    disabled = disabled_passes(options)
    if options.nodes:
        settings.NODES.set(options.nodes)
    if options.watch:
        for name in ("json", "pdb", "debug", "profile"):
            if getattr(options, name):
                raise UsageError(f"--{name} cannot be used with --watch")
        return Restarter(options, disabled).run()
    if options.pdb or options.debug or options.profile:
        if settings.NODES.is_set():
            raise UsageError("--pdb, --debug and --profile need a single node. Unset MESH_NODES")
        if not instrument(options):
            return 1
    # Either `--debug` imported debugpy, or an editor started meshc under it.
    if options.pdb or "debugpy" in sys.modules:
        # Only unoptimized code has the names and values of all variables.
        disabled |= ALL_PASSES
    return run(
        options.path,
        options.program_arguments,
        options.halt,
        json=options.json,
        no_color=options.no_color,
        disabled=disabled,
    )


def _nodes(text: str) -> str:
    if not settings.NODES.accepts(text):
        raise argparse.ArgumentTypeError(f"must be {settings.NODES.expected}, not `{text}`")
    return text
