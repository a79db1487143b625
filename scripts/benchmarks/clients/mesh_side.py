"""The workload on Mesh: python -m scripts.benchmarks.clients.mesh_side client|http

It starts one node on the store in `MESH_STORE`, and calls it as a client or over HTTP.
"""

from __future__ import annotations

import asyncio
import os
import secrets
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import meshc.importer
from meshrt.python import connect
from scripts.benchmarks.workflows.workload import Order, serve, when_ready
from tests.support.free_ports import free_ports

PROGRAM = Path(__file__).with_name("orders.mpl")


async def _as_client(address: str, cookie: str) -> None:
    orders = meshc.importer.install(PROGRAM)
    customer = import_module("orders.aio").Customer
    connect(address, cookie=cookie, timeout=60_000)

    async def run(mode: str, _steps: int, order: Order) -> int:
        items = [orders.Item(**item) for item in order["items"]]
        value = orders.Order(order["id"], order["customer"], items)
        if mode == "threads":
            return orders.Customer.place(value.customer, value)
        return await customer.place(value.customer, value)

    await serve(run)


async def _over_http(port: int) -> None:
    import aiohttp

    async with aiohttp.ClientSession(raise_for_status=True) as session:

        async def run(_mode: str, _steps: int, order: Order) -> int:
            async with session.post(f"http://127.0.0.1:{port}/orders", json=order) as response:
                return await response.json(content_type=None)

        _, writer = await when_ready(lambda: asyncio.open_connection("127.0.0.1", port), OSError)
        writer.close()
        await serve(run)


def main(transport: str) -> None:
    cookie, (port,) = secrets.token_hex(), free_ports(1)
    with subprocess.Popen(
        [sys.executable, "-m", "meshc", "run", PROGRAM],
        env=os.environ | {"COOKIE": cookie, "PORT": str(port)},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
    ) as node:
        try:
            assert node.stdout is not None
            name = node.stdout.readline().strip()
            asyncio.run(_over_http(port) if transport == "http" else _as_client(name, cookie))
        finally:
            node.kill()


if __name__ == "__main__":
    main(sys.argv[1])
