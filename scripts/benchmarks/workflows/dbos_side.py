"""The workloads on DBOS: python -m scripts.benchmarks.workflows.dbos_side POSTGRES_URL

A caller runs the workflow in its own thread, which avoids polling for the result.
"""

import asyncio
import sys
from concurrent.futures import ThreadPoolExecutor

from dbos import DBOS, SetWorkflowID

from scripts.benchmarks.workflows.workload import CONCURRENCY, Order, Receipt, receipt, serve

# The seconds between polls of a queue or a result. The default of 1 s would decide the rate.
_POLL_INTERVAL = 0.05


@DBOS.step()
def process(order: Order, stage: int) -> Receipt:
    return receipt(order, stage)


@DBOS.workflow()
def checkout(order: Order, steps: int) -> int:
    return sum(process(order, stage)["cents"] for stage in range(steps))


def main(url: str) -> None:
    url = url.replace("postgres:", "postgresql:", 1)
    DBOS(config={"name": "bench", "system_database_url": url, "log_level": "ERROR"})
    DBOS.launch()
    queue = DBOS.register_queue(
        "limited", global_concurrency=CONCURRENCY, polling_interval_sec=_POLL_INTERVAL
    )

    def run(mode: str, steps: int, order: Order) -> int:
        with SetWorkflowID(order["id"]):
            if mode == "direct":
                return checkout(order, steps)
            handle = queue.enqueue(checkout, order, steps)
        return handle.get_result(polling_interval_sec=_POLL_INTERVAL)

    threads = ThreadPoolExecutor(64)
    asyncio.run(serve(lambda *arguments: asyncio.wrap_future(threads.submit(run, *arguments))))


if __name__ == "__main__":
    main(sys.argv[1])
