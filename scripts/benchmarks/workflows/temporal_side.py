"""The workload on Temporal: python -m scripts.benchmarks.workflows.temporal_side FOLDER [local]

It starts the development server, which stores its data in SQLite, and a worker in a separate OS
process. The steps are ordinary activities, or local activities with `local`. The worker has no
sandbox, which saves CPU time. An eager start would need the callers in the worker's process.

The ports are fixed, because the program has a network namespace of its own.
"""

import asyncio
import multiprocessing
import sys
from datetime import timedelta

from temporalio import activity, workflow
from temporalio.client import Client
from temporalio.worker import UnsandboxedWorkflowRunner, Worker

from scripts.benchmarks.workflows.workload import Order, Receipt, receipt, serve, when_ready

_QUEUE = "bench"


@activity.defn
async def process(order: Order, stage: int) -> Receipt:
    return receipt(order, stage)


@workflow.defn
class Checkout:
    @workflow.run
    async def run(self, order: Order, steps: int, is_local: bool) -> int:
        execute = workflow.execute_local_activity if is_local else workflow.execute_activity
        cents = 0
        for stage in range(steps):
            result = await execute(
                process, args=(order, stage), start_to_close_timeout=timedelta(seconds=60)
            )
            cents += result["cents"]
        return cents


async def _connect() -> Client:
    return await when_ready(lambda: Client.connect("127.0.0.1:7233"), RuntimeError)


async def _work() -> None:
    await Worker(
        await _connect(),
        task_queue=_QUEUE,
        workflows=[Checkout],
        activities=[process],
        workflow_runner=UnsandboxedWorkflowRunner(),
    ).run()


def _worker() -> None:
    asyncio.run(_work())


async def main(folder: str, is_local: bool) -> None:
    await asyncio.create_subprocess_exec(
        *("temporal", "server", "start-dev", "--headless", "--ip", "127.0.0.1"),
        *("--db-filename", f"{folder}/temporal.db", "--log-level", "never"),
        *("--sqlite-pragma", "journal_mode=WAL", "--sqlite-pragma", "synchronous=FULL"),
        stdin=asyncio.subprocess.DEVNULL,
        stdout=sys.stderr,
    )
    multiprocessing.get_context("spawn").Process(target=_worker, daemon=True).start()
    client = await _connect()

    async def run(_mode: str, steps: int, order: Order) -> int:
        return await client.execute_workflow(
            Checkout.run, args=(order, steps, is_local), id=order["id"], task_queue=_QUEUE
        )

    await serve(run)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2:] == ["local"]))
