"""Command-line arguments of `meshc cluster`."""

import argparse

from meshc.cli.parser import Parser, UsageError, add_cookie, add_timeout, whole_number
lazy from meshc.cli.commands.cluster import cluster

HELP = "show the status of a running node"
DESCRIPTION = "Show the status of a running node, its peers and its clustered work."


def add_options(parser: Parser) -> None:
    parser.usage = "meshc cluster status|continuity|diagnostics [OPTIONS] NODE [KEY]"
    parser.add_argument(
        "action",
        metavar="status|continuity|diagnostics",
        choices=["status", "continuity", "diagnostics"],
        help="status: peers, connections and global names; continuity: records of clustered work, "
        "in the order of their keys; diagnostics: recent events of clustered work, newest first",
    )
    parser.add_argument("target", metavar="NODE", help="name@host:port, or a forwarded host:port")
    parser.add_argument(
        "key", metavar="KEY", nargs="?", help="with continuity: show only the record for this key"
    )
    parser.add_argument(
        "--limit",
        type=whole_number("a positive integer"),
        metavar="N",
        help="show only the first N entries (default: 100)",
    )
    add_cookie(parser)
    add_timeout(parser)
    parser.add_argument(
        "--json", action="store_true", help="print one JSON object, or one per line with --watch"
    )
    parser.add_argument(
        "--watch",
        nargs="?",
        type=_seconds,
        const=2.0,
        metavar="SECONDS",
        help="refresh every SECONDS seconds (default: 2)",
    )


def execute(options: argparse.Namespace) -> int:
    if options.key is not None and options.action != "continuity":
        raise UsageError(f"{options.action} does not take a KEY")
    if options.limit is not None and (options.action == "status" or options.key is not None):
        raise UsageError("--limit cannot be used with status or with a KEY")

    return cluster(options)


def _seconds(text: str) -> float:
    try:
        seconds = float(text)
    except ValueError:
        seconds = -1.0
    if not 0 < seconds < 1e6:
        raise argparse.ArgumentTypeError(f"not a time in seconds: '{text}'")
    return seconds
