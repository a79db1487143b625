"""The command line of the long acceptance runs, which use real nodes and the default timings."""

import argparse
import io
import sys
import tempfile
import traceback
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager, redirect_stdout
from pathlib import Path

from meshrt.system.settings import LEASE_MS
from tests.cluster.store_cluster import Store, StoreCluster
from tests.cockroach import servers
from tests.support.conda_forge import Missing
from tests.support.isolation import UNTESTED, Untested


def say(line: str) -> None:
    """Print a line of the report."""
    # stdout is redirected while a cluster runs.
    print(line, file=sys.__stdout__, flush=True)


def beside_limit(seconds: float, limit: float | None) -> str:
    """Format a duration with its limit, and mark it if it exceeds the limit."""
    if limit is None:
        return f"{seconds:.2f} s"
    return f"{seconds:.2f} s ({'ABOVE ' if seconds > limit else ''}limit {limit:g} s)"


@contextmanager
def running[C: StoreCluster](
    kind: type[C],
    store: str,
    postgres: Callable[[], AbstractContextManager[Store]],
    **environment: str,
) -> Iterator[C]:
    """Yield a cluster without nodes. `postgres()` provides the server if `store` is "postgres"."""
    with ExitStack() as resources:
        # The harness prints the output of all nodes when it kills them.
        resources.enter_context(redirect_stdout(io.StringIO()))
        folder = Path(resources.enter_context(tempfile.TemporaryDirectory()))
        server = resources.enter_context(postgres()) if store == "postgres" else None
        if store == "cockroach":
            server = resources.enter_context(servers.shared().database())
        lease = LEASE_MS.default / 1000
        yield resources.enter_context(kind.running(folder, server, lease, **environment))


def run_command(
    subject: str,
    scenarios: list[str],
    need_postgres: Collection[str],
    run: Callable[[str, list[str], float], None],
    arguments: list[str],
    *,
    not_on_cockroach: Collection[str] = (),
    stores: Sequence[str] = ("sqlite", "postgres"),
) -> int:
    """Implement `./scripts/check SUBJECT`. Return the exit status: 0 if no guarantee was violated.

    `run(store, names, scale)` runs the chosen scenarios on one store. `stores` are those that
    run without `--store`.
    """
    parser = argparse.ArgumentParser(
        prog=f"./scripts/check {subject}",
        description=f"Check {subject} on three real nodes, under faults and at full size.",
        epilog=servers.NEEDS,
    )
    parser.add_argument(
        "--store",
        choices=list(dict.fromkeys([*stores, "cockroach"])),
        help=f"use only this store (default: {' and '.join(stores)})",
    )
    parser.add_argument(
        "--only", metavar="NAME,NAME", help=f"run only these scenarios: {', '.join(scenarios)}"
    )
    parser.add_argument(
        "--rounds", type=int, default=1, metavar="N", help="runs on each store (default: 1)"
    )
    parser.add_argument(
        "--scale",
        type=float,
        default=1.0,
        metavar="X",
        help="factor from 0.01 to 1 for the sizes and durations (default: 1)",
    )
    options = parser.parse_args(arguments)
    names = options.only.split(",") if options.only else scenarios
    if unknown := [name for name in names if name not in scenarios]:
        parser.error(f"unknown scenario {unknown[0]}: choose from {', '.join(scenarios)}")
    stores = [options.store] if options.store else stores
    unsupported = {"sqlite": need_postgres, "cockroach": [*need_postgres, *not_on_cockroach]}
    if set(names) <= set(unsupported.get(options.store, ())):
        parser.error(f"the scenario {names[0]} needs PostgreSQL")
    if options.rounds < 1 or not 0.01 <= options.scale <= 1:
        parser.error("--rounds must be at least 1, and --scale from 0.01 to 1")
    try:
        if "cockroach" in stores:
            servers.prepare()
        for store in [*stores] * options.rounds:
            say(store)
            supported = [name for name in names if name not in unsupported.get(store, ())]
            run(store, supported, options.scale)
    except Untested as reason:
        print(f"{parser.prog}: untested, because {reason}", file=sys.stderr)
        return UNTESTED
    except Missing as missing:
        print(f"{parser.prog}: no database server: {missing}", file=sys.stderr)
        return 2
    except AssertionError:
        print(f"FAILED\n{traceback.format_exc()}")
        return 1
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
    return 0
