"""Command-line arguments of `meshc observe`."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, add_cookie, add_timeout, whole_number

HELP = "monitor the processes of a running node"
DESCRIPTION = (
    "Show the processes and the supervision tree of a running node, or the recent messages of one "
    "process. On a terminal, the view refreshes every second until you press Ctrl-C."
)


def add_options(parser: Parser) -> None:
    parser.usage = "meshc observe [OPTIONS] NODE [PROCESS]"
    parser.add_argument("target", metavar="NODE", help="node address, name@host:port")
    parser.add_argument(
        "process",
        metavar="PROCESS",
        nargs="?",
        help="name or pid of a process to show with its recent messages; the node must run with "
        "MESH_REPL=allow",
    )
    parser.add_argument(
        "--by",
        choices=["mailbox", "time", "restarts"],
        default="mailbox",
        help="sort processes by mailbox length (default), CPU time or restart count",
    )
    parser.add_argument(
        "--limit",
        type=whole_number("a positive integer"),
        default=20,
        metavar="N",
        help="show at most N processes, and N children per supervisor (default: 20)",
    )
    add_cookie(parser)
    add_timeout(parser)
    parser.add_argument("--once", action="store_true", help="print once instead of refreshing")
    parser.add_argument("--json", action="store_true", help="print once, as JSON")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.observe import observe

    return observe(options)
