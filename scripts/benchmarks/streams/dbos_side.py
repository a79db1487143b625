"""The workload on DBOS: python -m scripts.benchmarks.streams.dbos_side POSTGRES_URL"""

import asyncio
import sys

from dbos import DBOS, SetWorkflowID

from scripts.benchmarks.streams.program.model import pause_of, tokens
from scripts.benchmarks.workflows.workload import Order, serve, total


@DBOS.step()
async def talk(text: str, count: int, ms: int) -> None:
    async for token in tokens(text, count, ms):
        await DBOS.write_stream_async("tokens", token)


@DBOS.workflow()
async def answer(text: str, count: int, ms: int) -> None:
    await talk(text, count, ms)
    await DBOS.close_stream_async("tokens")


async def run(mode: str, count: int, order: Order) -> int:
    with SetWorkflowID(order["id"]):
        await DBOS.start_workflow_async(answer, str(total(order)), count, pause_of(mode))
    return sum([int(token) async for token in DBOS.read_stream_async(order["id"], "tokens")])


def main(url: str) -> None:
    url = url.replace("postgres:", "postgresql:", 1)
    DBOS(config={"name": "bench", "system_database_url": url, "log_level": "ERROR"})
    DBOS.launch()
    asyncio.run(serve(run))


if __name__ == "__main__":
    main(sys.argv[1])
