"""The workloads on Celery: python -m scripts.benchmarks.steps.celery_side REDIS_URL

A run is a chain of tasks in the default prefork pool. A task is acknowledged when it has finished,
so that a crash repeats it, as in the other systems.
"""

import asyncio
import os
import sys
from concurrent.futures import ThreadPoolExecutor

from celery import Celery, chain

from scripts.benchmarks.steps.program import work
from scripts.benchmarks.workflows.workload import Order, serve

_STEPS = {"direct": work.receipt, "cpu": work.recommend}

app = Celery("bench")


@app.task(name="step", acks_late=True)
def step(total: int, mode: str, order: Order, stage: int) -> int:
    return total + _STEPS[mode](order, stage)["cents"]


def run(mode: str, steps: int, order: Order) -> int:
    return chain(step.s(mode, order, stage) for stage in range(steps)).delay(0).get(timeout=60)


def main(url: str) -> None:
    app.conf.update(broker_url=url, result_backend=url)
    app.set_default()
    if os.fork() == 0:
        # Standard output is for the results.
        os.dup2(2, 1)
        app.worker_main(["worker", "--without-gossip", "--without-mingle"])
        return
    threads = ThreadPoolExecutor(64)
    asyncio.run(serve(lambda *arguments: asyncio.wrap_future(threads.submit(run, *arguments))))


if __name__ == "__main__":
    main(sys.argv[1])
