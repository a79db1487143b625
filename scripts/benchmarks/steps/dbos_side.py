"""The workloads on DBOS: python -m scripts.benchmarks.steps.dbos_side POSTGRES_URL

A caller runs the workflow in its own thread, which avoids polling for the result.
"""

import asyncio
import sys
from concurrent.futures import ThreadPoolExecutor

from dbos import DBOS, SetWorkflowID

from scripts.benchmarks.steps.program import work
from scripts.benchmarks.workflows.workload import Order, serve

_STEPS = {"direct": DBOS.step()(work.receipt), "cpu": DBOS.step()(work.recommend)}


@DBOS.workflow()
def checkout(mode: str, order: Order, steps: int) -> int:
    return sum(_STEPS[mode](order, stage)["cents"] for stage in range(steps))


def run(mode: str, steps: int, order: Order) -> int:
    with SetWorkflowID(order["id"]):
        return checkout(mode, order, steps)


def main(url: str) -> None:
    url = url.replace("postgres:", "postgresql:", 1)
    DBOS(config={"name": "bench", "system_database_url": url, "log_level": "ERROR"})
    DBOS.launch()
    threads = ThreadPoolExecutor(64)
    asyncio.run(serve(lambda *arguments: asyncio.wrap_future(threads.submit(run, *arguments))))


if __name__ == "__main__":
    main(sys.argv[1])
