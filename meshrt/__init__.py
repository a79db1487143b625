"""The Mesh runtime and standard library.

The layers, from the bottom up. Each imports only from those before it, and `tests/unit` has the
same folders.

values   scalars, structs, variants, persistent collections, dates and JSON
library  the declarations that the compiler reads: `@mesh(…)` and the table of library types
system   settings, files, standard streams, threads, forking, the garbage collector, crash reports,
         the loader, and the log, through which alone the runtime writes to standard error
regex    regular expressions
testing  structural diffs, shrinking and snapshots for `Test`
process  actors on Trio: mailboxes, links, scheduling, services, supervisors, jobs and sockets
cluster  serialization, the wire protocol and the node, and on top of them sharded services,
         watches, clients, singletons, the launcher and the remote REPL
web      HTTP, WebSocket and TCP servers and clients
sql      SQL statements as data, SQLite and PostgreSQL
program  assembles a program's runtime, runs its `main` or its migrations, and has the breakpoints
python   calls between Mesh and Python: conversions, threads, workers and exceptions
durable  schemas, the store, entities with their views and leases, workflows and clustered work
sim      deterministic simulation, which only tests that call `Sim.run` load
std      the standard library

docs/internals/overview.md is the introduction.
"""

__version__ = "0.6.0"


def check_build(version: str) -> None:
    """Raise `ImportError` unless this runtime can run the `.pyc` files that Mesh `version` built.

    Generated code calls private functions of the runtime, which change between releases.
    """
    if version != __version__:
        raise ImportError(
            f"this program was built by Mesh {version}, but the runtime has version "
            f"{__version__}. Run `meshc build` again"
        )
