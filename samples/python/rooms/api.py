"""A FastAPI application that joins rooms."""

from contextlib import asynccontextmanager
from pathlib import Path

from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse

import meshc.importer
from meshrt.python import CallInDoubt, CallUnavailable, connect

meshc.importer.install(Path(__file__).parent / "game")

from game.aio import Room  # noqa: E402


@asynccontextmanager
async def lifespan(app: FastAPI):
    connect(wait=False)  # Checks the settings, but needs no running cluster.
    yield


app = FastAPI(lifespan=lifespan)


@app.put("/rooms/{room}/{player}")
async def join(room: str, player: str) -> int:
    return await Room.join(room, player)


@app.exception_handler(CallUnavailable)
@app.exception_handler(CallInDoubt)
async def ask_for_retry(request: Request, error: Exception) -> JSONResponse:
    return JSONResponse({"detail": "try again"}, 503, {"Retry-After": "1"})
