"""A FastAPI application that is a client of a Mesh cluster. See README.md for the commands."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Annotated

from fastapi import Body, Depends, FastAPI, Header, HTTPException, Request
from fastapi.responses import JSONResponse

import meshc.importer
from meshrt.python import (
    CallInDoubt,
    CallUnavailable,
    IdReused,
    RunTimeout,
    connect,
)

meshc.importer.install(Path(__file__).parent / "stock")

from stock.aio import (  # noqa: E402 - importable only after install()
    Declined,
    InvalidCount,
    Order,
    OrderErrorException,
    Receipt,
    SoldOut,
    Stock,
    UnknownItem,
    checkout,
    is_on_sale,
)

# The caller chooses a random key for each operation, and sends the same key with each retry. An
# application with accounts must prefix it with the user's id, or users could read others' receipts.
IdempotencyKey = Annotated[str, Header(min_length=1, max_length=100)]

RESULT_TIMEOUT_MS = 10_000


@asynccontextmanager
async def lifespan(_app: FastAPI) -> AsyncIterator[None]:
    """Check the settings. The shop also starts while the cluster is down, and answers with 503."""
    connect(wait=False)
    yield


app = FastAPI(title="Shop", lifespan=lifespan)


@app.post("/orders")
async def place_order(order: Order, idempotency_key: IdempotencyKey) -> Receipt:
    """Take the items from the stock and pay for them. A retry gets the first outcome."""
    run = await checkout.start(idempotency_key, order)
    try:
        return await run.result(RESULT_TIMEOUT_MS)
    except OrderErrorException as failure:
        match failure.error:
            case UnknownItem():
                raise HTTPException(404, "no such item") from None
            case InvalidCount():
                raise HTTPException(422, "the count must be at least 1") from None
            case SoldOut(left):
                raise HTTPException(409, f"only {left} left") from None
            case Declined():
                raise HTTPException(402, "the payment was declined") from None
        raise


async def require_item(item: str) -> None:
    """Reject an unknown item, because any string would be the key of a new entity."""
    if not is_on_sale(item):
        raise HTTPException(404, "no such item")


@app.get("/stock/{item}", dependencies=[Depends(require_item)])
async def show_stock(item: str) -> int:
    """Return the number of items in stock."""
    return await Stock.left(item)


@app.post("/stock/{item}", dependencies=[Depends(require_item)])
async def add_stock(
    item: str, count: Annotated[int, Body(gt=0, le=1000)], idempotency_key: IdempotencyKey
) -> int:
    """Record a delivery, and return the new stock. A retry gets the first reply."""
    return await Stock.add(item, count, id=idempotency_key)


@app.exception_handler(CallUnavailable)
@app.exception_handler(CallInDoubt)
@app.exception_handler(RunTimeout)
async def ask_for_retry(_request: Request, _error: Exception) -> JSONResponse:
    """Ask for a retry. That is safe even if the call took effect, because each change has a key."""
    return JSONResponse({"detail": "retry with the same key"}, 503, {"Retry-After": "1"})


@app.exception_handler(IdReused)
async def reject_reused_key(_request: Request, _error: Exception) -> JSONResponse:
    """Reject a key that was first sent with another body."""
    return JSONResponse({"detail": "the key belongs to another request"}, 422)
