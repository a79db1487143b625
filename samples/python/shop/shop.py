"""A FastAPI application that joins a cluster and forwards orders to a remote Mesh service.

    ./scripts/meshc run samples/python/shop/stock -- 4201
    .venv/bin/python samples/python/shop/shop.py 8000 4202 4201
    curl -d '{"item": "tea", "count": 3}' -H 'Content-Type: application/json' localhost:8000/orders

The arguments are the ports of the web service, its node and the warehouse node. The response is
`7`, the remaining stock. A further order for ten teas is rejected with status 409. The API
documentation is at http://localhost:8000/docs.
"""

import sys
from pathlib import Path

import uvicorn
from fastapi import FastAPI, HTTPException

import meshc.importer
from meshrt.python import MeshError, run

meshc.importer.install(Path(__file__).parent / "stock")

from stock import Order, enter, take  # noqa: E402 - importable only after install()

app = FastAPI(title="Shop")


@app.post("/orders")
def order(wanted: Order) -> int:
    """Remove the ordered items from the warehouse and return the remaining stock."""
    try:
        return take(wanted)
    except MeshError as failure:
        raise HTTPException(409, failure.error) from None


def serve(port: int, own_port: int, warehouse: int) -> None:
    if not enter(own_port, warehouse):
        sys.exit("cannot connect to the warehouse")
    uvicorn.run(app, port=port, log_level="warning")


if __name__ == "__main__":
    run(serve, *map(int, sys.argv[1:]))
