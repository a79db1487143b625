"""Runners for the measured programs."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from subprocess import PIPE
from threading import Timer
from typing import NamedTuple, TextIO

from tests.support import forking
from tests.support.free_ports import free_ports

_HANG_TIMEOUT = 300


class Counts(NamedTuple):
    """The counts for one operation: in total, by function and by statement, largest first."""

    totals: dict[str, float]
    functions: dict[str, float]
    sql: dict[str, float]


def count_messages(directory: Path) -> dict[str, Counts]:
    """Run `messages.mpl` on two nodes, and return the counts by operation."""
    node_port, http_port = free_ports(2)
    variables = {"NODE_PORT": str(node_port), "HTTP_PORT": str(http_port), "NO_PROXY": "*"}
    with _run(directory, "messages.mpl", "server", **variables) as server:
        assert server.readline() == "ready\n"
        with _run(directory, "messages.mpl", "caller", **variables) as caller:
            return _read(caller, 2) | _read(server, 2)


def count_durable(directory: Path, store: str) -> dict[str, Counts]:
    """Run `durable.mpl` with the store at the URL `store`, and return the counts by operation."""
    with _run(directory, "durable.mpl", MESH_STORE=store) as output:
        return _read(output, 5)


@contextmanager
def _run(directory: Path, program: str, *arguments: str, **variables: str) -> Iterator[TextIO]:
    command = [*forking.MESHC, "run", str(Path(__file__).with_name(program)), "--", *arguments]
    environment = os.environ | variables | {"MESH_CORES": "1"}
    with forking.Popen(command, cwd=directory, env=environment, stdout=PIPE, text=True) as process:
        watchdog = Timer(_HANG_TIMEOUT, process.kill)
        watchdog.start()
        try:
            yield process.stdout
        finally:
            watchdog.cancel()
            # A graceful shutdown needs timers.
            process.kill()


def _read(output: TextIO, count: int) -> dict[str, Counts]:
    lines = [output.readline() for _ in range(count)]
    assert all(lines), "the program has crashed, or waits for a timer that the probe has stopped"
    return {name: Counts(**counts) for line in lines for name, counts in json.loads(line).items()}
