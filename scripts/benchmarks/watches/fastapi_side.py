"""The board in FastAPI: python -m scripts.benchmarks.watches.fastapi_side REDIS_URL PORT

Redis has a hash of cards and a hash of names for each board, and publishes each change. The server
has one subscription, and a queue for each WebSocket, so that a slow client delays no other. The
messages are JSON Patches, so the same client reads them and those of Mesh.
"""

import asyncio
import json
import sys
from collections import defaultdict
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Annotated
from uuid import uuid4

import uvicorn
from fastapi import FastAPI, Header, WebSocket, WebSocketDisconnect
from pydantic import BaseModel
from redis.asyncio import BlockingConnectionPool, Redis
from redis.asyncio.client import PubSub

redis = Redis(connection_pool=BlockingConnectionPool.from_url(sys.argv[1], decode_responses=True))

# A script is atomic, so the messages have the order of the writes. It also takes one round trip.
put_once = redis.register_script("""
    if redis.call('SET', KEYS[2], '', 'NX', 'EX', 86400) then
        redis.call('HSET', KEYS[1], ARGV[2], ARGV[3])
        redis.call('PUBLISH', ARGV[1], ARGV[4])
    end
""")
set_presence = redis.register_script("""
    if ARGV[3] then
        redis.call('HSET', KEYS[1], ARGV[2], ARGV[3])
    else
        redis.call('HDEL', KEYS[1], ARGV[2])
    end
    local patch = {{op = 'replace', path = '/names', value = redis.call('HVALS', KEYS[1])}}
    redis.call('PUBLISH', ARGV[1], cjson.encode(patch))
""")

queues: defaultdict[str, set[asyncio.Queue[str]]] = defaultdict(set)


class Card(BaseModel):
    id: str
    text: str
    x: int
    y: int


class Content(BaseModel):
    cards: dict[str, Card]


async def distribute(subscription: PubSub) -> None:
    async for message in subscription.listen():
        for queue in queues.get(message["channel"], ()):
            queue.put_nowait(message["data"])


@asynccontextmanager
async def lifespan(_app: FastAPI) -> AsyncIterator[None]:
    async with redis.pubsub(ignore_subscribe_messages=True) as subscription:
        await subscription.psubscribe("*")
        task = asyncio.create_task(distribute(subscription))
        yield
        task.cancel()


app = FastAPI(lifespan=lifespan)


@app.put("/boards/{room}", status_code=204)
async def fill(room: str, content: Content) -> None:
    cards = content.cards.values()
    await redis.hset(f"cards:{room}", mapping={card.id: card.model_dump_json() for card in cards})


@app.post("/boards/{room}", status_code=204)
async def put(room: str, card: Card, idempotency_key: Annotated[str, Header()]) -> None:
    path = "/cards/" + card.id.replace("~", "~0").replace("/", "~1")
    patch = [{"op": "add", "path": path, "value": card.model_dump()}]
    await put_once(
        [f"cards:{room}", f"request:{room}:{idempotency_key}"],
        [room, card.id, card.model_dump_json(), json.dumps(patch, separators=(",", ":"))],
    )


async def send_changes(socket: WebSocket, room: str, queue: asyncio.Queue[str]) -> None:
    cards = await redis.hgetall(f"cards:{room}")
    members = ",".join(f"{json.dumps(key)}:{card!s}" for key, card in cards.items())
    snapshot = f'[{{"op":"replace","path":"","value":{{"cards":{{{members}}},"names":[]}}}}]'
    with suppress(WebSocketDisconnect):
        await socket.send_text(snapshot)
        del cards, members, snapshot
        while True:
            await socket.send_text(await queue.get())


@app.websocket("/boards/{room}")
async def page(socket: WebSocket, room: str, name: str = "guest") -> None:
    await socket.accept()
    # The queue precedes the snapshot, so no edit falls between the two.
    queue: asyncio.Queue[str] = asyncio.Queue()
    queues[room].add(queue)
    sender = asyncio.create_task(send_changes(socket, room, queue))
    connection = uuid4().hex
    try:
        await set_presence([f"names:{room}"], [room, connection, name])
        async for _ in socket.iter_text():
            pass
    finally:
        sender.cancel()
        queues[room].remove(queue)
        if not queues[room]:
            del queues[room]
        await set_presence([f"names:{room}"], [room, connection])


if __name__ == "__main__":
    port = int(sys.argv[2])
    uvicorn.run(app, port=port, loop="uvloop", http="httptools", log_level="error")
