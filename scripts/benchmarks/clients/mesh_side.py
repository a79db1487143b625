"""The workload on Mesh: python -m scripts.benchmarks.clients.mesh_side client|http

It starts one node on the store in `MESH_STORE`, and calls it as a client or over HTTP.
"""

import asyncio
import sys
from importlib import import_module
from pathlib import Path

import meshc.importer
from meshrt.python import connect
from scripts.benchmarks.workflows.mesh_side import TIMEOUT, node, typed
from scripts.benchmarks.workflows.workload import Order, serve, when_ready
from tests.support.free_ports import free_ports

PROGRAM = Path(__file__).with_name("orders.mpl")


async def _as_client(address: str, cookie: str) -> None:
    orders = meshc.importer.install(PROGRAM)
    customer = import_module("orders.aio").Customer
    connect(address, cookie=cookie, timeout=TIMEOUT)

    async def run(mode: str, _steps: int, order: Order) -> int:
        value = typed(orders, order)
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
    (port,) = free_ports(1)
    with node(PROGRAM, PORT=str(port)) as (name, cookie):
        asyncio.run(_over_http(port) if transport == "http" else _as_client(name, cookie))


if __name__ == "__main__":
    main(sys.argv[1])
