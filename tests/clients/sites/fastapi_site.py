"""The application for uvicorn, which uses the asynchronous wrappers."""

from fastapi import FastAPI
from journal.aio import Journal

from tests.clients.history import recorded
from tests.clients.sites import CALL_TIMEOUT, PAUSE

app = FastAPI()


@app.post("/{key}/{token}")
async def append(key: str, token: str) -> None:
    with recorded(key, token) as returned:
        returned(await Journal.append(key, token, PAUSE, timeout=CALL_TIMEOUT))
