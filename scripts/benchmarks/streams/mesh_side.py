"""The workload on Mesh, in a Python host: python -m scripts.benchmarks.streams.mesh_side"""

import asyncio
from importlib import import_module
from pathlib import Path

import meshc.importer
from scripts.benchmarks.streams.program.model import pause_of
from scripts.benchmarks.workflows.workload import Order, serve, total


def main() -> None:
    meshc.importer.install(Path(__file__).with_name("program"), "streaming")
    aio = import_module("streaming.aio")

    async def run(mode: str, count: int, order: Order) -> int:
        handle = await aio.answer.start(order["id"], str(total(order)), count, pause_of(mode))
        return sum([int(token) async for _, token in handle.read(aio.tokens())])

    asyncio.run(serve(run))


if __name__ == "__main__":
    main()
