"""The workloads on DBOS: python -m scripts.benchmarks.queues.dbos_side POSTGRES_URL"""

import sys
import time

from dbos import DBOS, SetEnqueueOptions, SetWorkflowID

from scripts.benchmarks.workflows.workload import Order, new_order, total

# The seconds between polls of a queue or a result. The default of 1 s would decide the rate.
_POLL_INTERVAL = 0.1


@DBOS.step()
def price(order: Order) -> int:
    return total(order)


@DBOS.workflow()
def job(order: Order) -> int:
    return price(order)


def main(url: str) -> None:
    url = url.replace("postgres:", "postgresql:", 1)
    DBOS(config={"name": "bench", "system_database_url": url, "log_level": "ERROR"})
    DBOS.launch()
    shared = DBOS.register_queue("all", global_concurrency=64, polling_interval_sec=_POLL_INTERVAL)
    by_tenant = DBOS.register_queue(
        "tenants", partition_concurrency=2, polling_interval_sec=_POLL_INTERVAL
    )

    def run_batch(mode: str, numbers: range) -> None:
        handles = []
        for number in numbers:
            order = new_order(number)
            tenant = f"tenant-{number % 50}" if mode == "tenants" else None
            with SetWorkflowID(order["id"]), SetEnqueueOptions(queue_partition_key=tenant):
                handles.append((order, (by_tenant if tenant else shared).enqueue(job, order)))
        for order, handle in handles:
            if handle.get_result(polling_interval_sec=_POLL_INTERVAL) != total(order):
                raise RuntimeError(f"the job {order['id']} has a wrong result")

    for line in sys.stdin:
        mode, _, batch, ms = line.split()
        start = time.monotonic()
        jobs = 0
        while not jobs or time.monotonic() < start + int(ms) / 1000:
            run_batch(mode, range(jobs, jobs + int(batch)))
            jobs += int(batch)
        print(jobs, round((time.monotonic() - start) * 1e6), flush=True)


if __name__ == "__main__":
    main(sys.argv[1])
