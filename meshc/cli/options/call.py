"""Command-line arguments of `meshc call`."""

import argparse

from meshc.cli.parser import Parser, add_cookie, non_empty_text, unicode_text, whole_number
lazy from meshc.cli.commands.call import call

HELP = "call an entity, a service or a workflow of a running cluster"
DESCRIPTION = (
    "Send one request to a running cluster, and print the result as JSON. Without a TARGET, list "
    "the handlers, watches and workflows of the project with their parameters. Example: meshc call "
    "Order.place order-17 12000"
)

_MILLISECONDS = whole_number("a positive number of milliseconds", 10**15)


def add_options(parser: Parser) -> None:
    parser.usage = "meshc call [OPTIONS] [TARGET [ARGUMENT...]]"
    parser.epilog = (
        "A token in $MESH_TOKEN or $MESH_TOKEN_FILE takes precedence over a cookie in the "
        "environment, but not over --cookie or --cookie-file.\n\n"
        "The exit status is 0 for success, 2 for a usage error, and 3 if the result is an Err. It "
        "is 1 if the request has had no effect, as when no node was reachable or an entity's "
        "handler panicked. It is 4 if the request may have taken effect, as after a timeout or the "
        "crash of a service. You can then safely repeat the start of a run, or a request with the "
        "same --id. It is 5 if the awaited run is unfinished, blocked, cancelled or missing. After "
        "Ctrl-C it is 130, and a request that was sent may still take effect."
    )
    parser.add_argument(
        "target",
        metavar="TARGET",
        nargs="?",
        help="a handler or a watch such as Order.place, Order.keys, a workflow, or WORKFLOW.result "
        "for a run's result; add the module if the name is ambiguous, as in Orders.Order.place",
    )
    parser.add_argument(
        "arguments",
        metavar="ARGUMENT",
        nargs="*",
        type=unicode_text,
        help="the key or the run's id, and then the arguments, each as JSON; a String "
        "needs no quotes unless it is empty, starts with a quote or a hyphen, or is null for a "
        "String?; - reads standard input without its final newline; put -- before an argument "
        "such as -1e5; `Order.keys null 100` lists the first 100 keys of an entity type",
    )
    parser.add_argument(
        "--project",
        metavar="PATH",
        type=non_empty_text,
        help="the program that the cluster runs, which is compiled only for its types and needs "
        "none of its settings or Python packages (default: the project of the current directory)",
    )
    parser.add_argument(
        "--connect",
        metavar="HOST:PORT",
        type=non_empty_text,
        help="the address of a node, or several with commas in between (default: $MESH_CONNECT)",
    )
    add_cookie(parser)
    parser.add_argument(
        "--timeout-ms",
        type=_MILLISECONDS,
        default=30_000,
        metavar="N",
        help="wait N milliseconds for the reply, or for the result of a run (default: 30000); "
        "connecting may take as long again, up to 5 seconds",
    )
    parser.add_argument(
        "--id",
        type=non_empty_text,
        help="for an entity or a sharded service: apply the request only once for this id",
    )
    parser.add_argument(
        "--after-ms",
        type=_MILLISECONDS,
        metavar="N",
        help="for a cast to an entity or a sharded service: deliver it after N milliseconds",
    )
    parser.add_argument("--name", type=non_empty_text, help="for a plain service: its global name")
    parser.add_argument(
        "--wait",
        action="store_true",
        default=None,
        help="for a workflow: wait for the run, and print its result instead of its id; the "
        "timeout applies to the start, and again to the result",
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def execute(options: argparse.Namespace) -> int:
    return call(options)
