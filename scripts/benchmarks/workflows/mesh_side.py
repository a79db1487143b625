"""The workload on Mesh, from a Python client: python -m scripts.benchmarks.workflows.mesh_side

It starts one node on the store in `MESH_STORE`.
"""

import asyncio
import os
import secrets
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any

import meshc.importer
from meshrt.python import connect
from scripts.benchmarks.workflows.systems import PROGRAM
from scripts.benchmarks.workflows.workload import Order, serve

TIMEOUT = 60_000
"""The milliseconds that a client waits for its node or for a result."""


@contextmanager
def node(program: Path, **environment: str) -> Iterator[tuple[str, str]]:
    """Run a program that starts a node with the cookie in `COOKIE`, and prints the node's name.

    Yield the name and the cookie, and kill the node afterwards.
    """
    cookie = secrets.token_hex()
    with subprocess.Popen(
        [sys.executable, "-m", "meshc", "run", program],
        env=os.environ | environment | {"COOKIE": cookie},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            assert process.stdout is not None
            yield process.stdout.readline().strip(), cookie
        finally:
            process.kill()


def typed(project: ModuleType, order: Order) -> Any:
    """Convert an order to the struct `Order` of an imported Mesh project."""
    items = [project.Item(**item) for item in order["items"]]
    return project.Order(order["id"], order["customer"], items)


def main() -> None:
    with node(PROGRAM) as (address, cookie):
        project = meshc.importer.install(PROGRAM)
        checkout = import_module(f"{project.__name__}.aio").checkout
        connect(address, cookie=cookie, timeout=TIMEOUT)

        async def run(_mode: str, steps: int, order: Order) -> int:
            handle = await checkout.start(order["id"], typed(project, order), steps)
            return await handle.result(TIMEOUT)

        asyncio.run(serve(run))


if __name__ == "__main__":
    main()
