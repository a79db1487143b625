"""The workload on Restate: python -m scripts.benchmarks.clients.restate_side FOLDER"""

import asyncio
import sys

import restate

from scripts.benchmarks.workflows.restate_side import deployed
from scripts.benchmarks.workflows.workload import Order, serve, total

_customer = restate.VirtualObject("Customer")


@_customer.handler(name="place")
async def _place(context: restate.ObjectContext, order: dict) -> int:
    before, cents = await context.get("purchases") or {"count": 0, "cents": 0}, total(order)
    after = {"count": before["count"] + 1, "cents": before["cents"] + cents, "latest": order}
    context.set("purchases", after)
    return cents


app = restate.app([_customer])


async def main(folder: str) -> None:
    async with deployed(folder, f"{__spec__.name}:app") as post:

        async def run(_mode: str, _steps: int, order: Order) -> int:
            return await post(f"Customer/{order['customer']}/place", order)

        await serve(run)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
