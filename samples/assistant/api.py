"""The web application of the assistant, which is a client of the cluster. See README.md."""

from contextlib import suppress

from fastapi import FastAPI, Header, responses, sse

import meshc.importer
from meshrt.python import RunCancelled

meshc.importer.install("flow")

from flow.aio import answer, approval, events  # noqa: E402

app = FastAPI()
app.get("/")(lambda: responses.FileResponse("page.html"))


@app.post("/runs/{id}")
async def ask(id: str, question: str):
    await answer.start(id, question)


@app.post("/runs/{id}/approval")
async def approve(id: str, ok: bool):
    await answer.handle(id).signal(approval(), ok)


@app.get("/runs/{id}")
async def progress(id: str):
    return await answer.handle(id).status()


@app.get("/runs/{id}/events", response_class=sse.EventSourceResponse)
async def follow(id: str, last_event_id: int = Header(0)):
    # Any other error closes the connection, and the browser resumes after its last event.
    with suppress(RunCancelled):
        async for offset, event in answer.handle(id).read(events(), after=last_event_id):
            yield sse.ServerSentEvent(id=str(offset), data=event)
    yield sse.ServerSentEvent(event="done", data="")
