"""The workloads on Restate: python -m scripts.benchmarks.workflows.restate_side FOLDER

It starts the server, and Granian to serve `app` over HTTP/2. The ports are fixed, because the
program has a network namespace of its own.
"""

import asyncio
import os
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import partial
from typing import Any

import aiohttp
import restate

from scripts.benchmarks.workflows.workload import Order, Receipt, receipt, serve, when_ready

_INGRESS_PORT, _ADMIN_PORT, _APP_PORT = 8080, 9070, 9080

_SETTINGS = {
    "RESTATE_BIND_IP": "127.0.0.1",
    "RESTATE_ADVERTISED_HOST": "127.0.0.1",
    "RESTATE_LISTEN_MODE": "tcp",
    "RESTATE_DISABLE_TELEMETRY": "true",
    "RESTATE_LOG_FILTER": "error",
    "RESTATE_INGRESS__BIND_PORT": str(_INGRESS_PORT),
    "RESTATE_ADMIN__BIND_PORT": str(_ADMIN_PORT),
}

_checkout = restate.Workflow("Checkout")


async def _process(order: Order, stage: int) -> Receipt:
    return receipt(order, stage)


@_checkout.main(name="run")
async def _run(context: restate.WorkflowContext, request: dict) -> int:
    cents = 0
    for stage in range(request["steps"]):
        result = await context.run_typed("process", _process, order=request["order"], stage=stage)
        cents += result["cents"]
    return cents


app = restate.app([_checkout])


@asynccontextmanager
async def deployed(folder: str, target: str) -> AsyncIterator[Callable[[str, object], Any]]:
    """Start the server in `folder`, and deploy the application `target`, as in `MODULE:NAME`.

    Yield an asynchronous function that posts JSON to a path of the ingress and returns the reply.
    """
    streams = {"stdin": asyncio.subprocess.DEVNULL, "stdout": sys.stderr}
    await asyncio.create_subprocess_exec(
        "restate-server", "--no-logo", cwd=folder, env=os.environ | _SETTINGS, **streams
    )
    await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "granian", "--interface", "asginl", "--http", "2", "--no-log"),
        *("--port", str(_APP_PORT), target),
        **streams,
    )
    async with aiohttp.ClientSession(raise_for_status=True) as session:

        async def post(port: int, path: str, body: object) -> Any:
            async with session.post(f"http://127.0.0.1:{port}/{path}", json=body) as response:
                return await response.json(content_type=None)

        deployment = {"uri": f"http://127.0.0.1:{_APP_PORT}"}
        await when_ready(lambda: post(_ADMIN_PORT, "deployments", deployment), aiohttp.ClientError)
        yield partial(post, _INGRESS_PORT)


async def main(folder: str) -> None:
    async with deployed(folder, f"{__spec__.name}:app") as post:

        async def run(_mode: str, steps: int, order: Order) -> int:
            return await post(f"Checkout/{order['id']}/run", {"order": order, "steps": steps})

        await serve(run)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
