"""Command-line arguments of `meshc observe`."""

import argparse

from meshc.cli.parser import Parser, UsageError, add_cookie, add_timeout, whole_number
lazy from meshc.cli.commands.observe import observe
lazy from meshc.cli.commands.observe_web import serve

HELP = "monitor the processes of a running node"
DESCRIPTION = (
    "Show the processes and the supervision tree of a running node, or the stack, memory and "
    "recent messages of one process. On a terminal, the view refreshes every second until you "
    "press Ctrl-C. With --keys, rank the entities and sharded keys of the whole cluster. With "
    "--web, serve a dashboard of the whole cluster."
)
_EPILOG = (
    "The column `time` is the CPU usage during the last second, as a share of one core. The "
    "node samples it only while it is observed. For a key, it includes jobs and the "
    "serialization of an entity's state, but no work in workers or in the database. `turns` "
    "is an entity's requests per second, and `queue` counts the requests that wait. `size` is "
    "an entity's size in the store, or with --by memory an estimate of a sharded key's "
    "memory. The lists have only the keys in memory.\n\n"
    "The recent messages of a process are those in its mailbox, and those that arrive while the "
    "command runs. A global name may belong to a process on another node.\n\n"
    "Any node can show a key, such as `'Board(\"plans\")'`, `'Seat(7)'`, or `Clock` for a "
    "single instance. A string has the escapes of a Mesh literal. "
    "The type is its name in the source or its stored name, with the module "
    "if it is ambiguous. The lookup starts no key and waits for no handler. An entity is "
    "`idle`, `loading`, `running`, `committing`, `not stored` (it has no state in the store "
    "yet), `unreadable` (by its owner's build) or `not in memory`. A sharded key has the "
    "status of its process, or is `not running`. A key can also be `moving`, or have `no "
    "host`.\n\n"
    "With --by memory, the state of a process includes the variables of its running "
    "functions. The sizes are estimates: large collections are sampled, shared data counts "
    "for each process, and the data behind Python objects and handles does not count. A "
    "second table has the size, the five largest keys and the backlog of each entity type on "
    "the node. Its rows in parentheses belong to workflows."
)


def add_options(parser: Parser) -> None:
    parser.epilog = _EPILOG
    parser.usage = "meshc observe [OPTIONS] NODE [PROCESS]"
    parser.add_argument("target", metavar="NODE", help="name@host:port, or a forwarded host:port")
    parser.add_argument(
        "process",
        metavar="PROCESS",
        nargs="?",
        help="pid, local name, global name or text of a Name<T> of a process to show, or a key "
        "such as 'Room(\"red\")'; recent messages need a node that runs with MESH_REPL=allow",
    )
    parser.add_argument(
        "--keys",
        action="store_true",
        help="list the busiest keys of the whole cluster, or the largest with --by memory",
    )
    parser.add_argument(
        "--by",
        choices=["mailbox", "time", "restarts", "memory"],
        help="sort processes by mailbox length (default), CPU time, restart count or memory; time "
        "also lists the node's busy entities, and memory prints only once",
    )
    parser.add_argument(
        "--limit",
        type=whole_number("a positive integer"),
        metavar="N",
        help="show at most N processes or keys, and N children per supervisor (default: 20)",
    )
    add_cookie(parser)
    add_timeout(parser)
    parser.add_argument("--once", action="store_true", help="print once instead of refreshing")
    parser.add_argument("--json", action="store_true", help="print once, as JSON")
    parser.add_argument("--web", action="store_true", help="serve a dashboard on 127.0.0.1")
    parser.add_argument(
        "--port",
        type=whole_number("a port from 1 to 65535", 65535),
        metavar="N",
        help="port of the dashboard (default: any free port)",
    )
    parser.add_argument(
        "--control",
        action="store_true",
        help="let the dashboard resume and cancel runs, and pause workflows and steps",
    )
    parser.add_argument(
        "--show-values",
        action="store_true",
        help="show the state of a key with the number of its uncommitted turns, and in the "
        "dashboard the arguments and results of runs; no code of the program runs, so a value with "
        "its own Debug or Display appears as Name(…)",
    )


def execute(options: argparse.Namespace) -> int:
    if options.keys and (options.web or options.process or options.by in ("mailbox", "restarts")):
        raise UsageError(
            "--keys can be combined with --by time or memory, not with PROCESS or --web"
        )
    if options.web:
        if options.process or options.by or options.limit or options.once or options.json:
            raise UsageError(
                "--web cannot be combined with PROCESS, --by, --limit, --once or --json"
            )
        return serve(options)
    for name in ("port", "control"):
        if getattr(options, name):
            raise UsageError(f"--{name} needs --web")
    if options.show_values and not options.process:
        raise UsageError("--show-values needs --web, or a key as PROCESS")
    options.by = options.by or ("time" if options.keys else "mailbox")
    options.limit = options.limit or 20
    return observe(options)
