"""A web service by FastAPI that is a node of a cluster: orders go to a Mesh service on another one.

    ./scripts/meshc run samples/python/shop/stock -- 4201
    .venv/bin/python samples/python/shop/shop.py 8000 4202 4201
    curl -d '{"item": "tea", "count": 3}' -H 'Content-Type: application/json' localhost:8000/orders

The arguments are the ports of the web service, of its node, and of the warehouse. The answer is
`7`; ten more teas are refused with status 409. http://localhost:8000/docs shows what can be asked.
"""

import sys
from pathlib import Path

import uvicorn
from fastapi import FastAPI, HTTPException

import meshc.importer
from meshrt.python import MeshError, run

meshc.importer.install(Path(__file__).parent / "stock")

from stock import Order, enter, take  # noqa: E402 - it is there now

app = FastAPI(title="Shop")


@app.post("/orders")
def order(wanted: Order) -> int:
    """Take something out of the warehouse; gives how many are left."""
    try:
        return take(wanted)
    except MeshError as refused:
        raise HTTPException(409, refused.error) from None


def serve(port: int, own_port: int, warehouse: int) -> None:
    if not enter(own_port, warehouse):
        sys.exit("the warehouse is closed")
    uvicorn.run(app, port=port, log_level="warning")


if __name__ == "__main__":
    run(serve, *map(int, sys.argv[1:]))
