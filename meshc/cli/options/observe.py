"""`meshc observe`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, add_cookie, add_timeout, whole_number

HELP = "watch the processes of a running node"
DESCRIPTION = (
    "Show the processes of a running node and the tree of its supervisors, or the last messages "
    "of one process. On a terminal it shows them anew every second, until Ctrl-C."
)


def add_options(parser: Parser) -> None:
    parser.usage = "meshc observe [OPTIONS] NODE [PROCESS]"
    parser.add_argument("target", metavar="NODE", help="name@host:port")
    parser.add_argument(
        "process",
        metavar="PROCESS",
        nargs="?",
        help="show this one, by its name or pid, with its last messages; the node has to be "
        "started with MESH_REPL=allow",
    )
    parser.add_argument(
        "--by",
        choices=["mailbox", "time", "restarts"],
        default="mailbox",
        help="which processes come first: with the longest mailbox (default), most time, most "
        "restarts",
    )
    parser.add_argument(
        "--limit",
        type=whole_number("a number from 1"),
        default=20,
        metavar="N",
        help="show at most N processes, and as many children of a supervisor (20)",
    )
    add_cookie(parser)
    add_timeout(parser)
    parser.add_argument("--once", action="store_true", help="show it once, on a terminal too")
    parser.add_argument("--json", action="store_true", help="print JSON, once")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.observe import observe

    return observe(options)
