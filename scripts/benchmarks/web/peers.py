"""The single-process Python servers that `bench web` compares with.

python -m scripts.benchmarks.web.peers NAME PORT
"""

import asyncio
import json
import select
import socket
import sys


def uvicorn(port: int) -> None:
    import uvicorn

    uvicorn.run(
        "scripts.benchmarks.web.application:app",
        port=port,
        loop="uvloop",
        http="httptools",
        log_level="error",
    )


def granian(port: int) -> None:
    from granian import Granian  # type: ignore[import-not-found]

    target = "scripts.benchmarks.web.application:app"
    Granian(target, port=port, interface="asgi", log_enabled=False, websockets=False).serve()


def aiohttp(port: int) -> None:
    import uvloop
    from aiohttp import web

    async def hello(_request: web.Request) -> web.Response:
        return web.json_response({"hello": "world"})

    async def item(request: web.Request) -> web.Response:
        return web.json_response({"id": request.match_info["id"]})

    async def echo(request: web.Request) -> web.Response:
        return web.Response(body=await request.read())

    uvloop.install()
    app = web.Application()
    app.add_routes(
        [web.get("/hello", hello), web.get("/items/{id}", item), web.post("/echo", echo)]
    )
    web.run_app(app, port=port, print=None, access_log=None)


def websockets(port: int) -> None:
    import uvloop
    from websockets.asyncio.server import ServerConnection, serve

    async def echo(connection: ServerConnection) -> None:
        async for message in connection:
            await connection.send(message)

    async def main() -> None:
        async with serve(echo, "127.0.0.1", port, compression=None) as server:
            await server.serve_forever()

    uvloop.install()
    asyncio.run(main())


def picows(port: int) -> None:
    import uvloop
    from picows import WSListener, WSMsgType, ws_create_server  # type: ignore[import-not-found]

    class Echo(WSListener):  # type: ignore[misc]
        def on_ws_frame(self, transport: object, frame: object) -> None:
            if frame.msg_type == WSMsgType.TEXT:  # type: ignore[attr-defined]
                transport.send(WSMsgType.TEXT, frame.get_payload_as_bytes())  # type: ignore[attr-defined]

    async def main() -> None:
        server = await ws_create_server(lambda _request: Echo(), "127.0.0.1", port)
        await server.serve_forever()

    uvloop.install()
    asyncio.run(main())


def bare(port: int) -> None:
    """Send constant responses and frames without parsing, as an upper bound for Python."""
    body = json.dumps({"hello": "world"}).encode()
    answer = b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body)
    frame = b"\x81\x20" + b"x" * 32
    listener = socket.create_server(("127.0.0.1", port), backlog=1024)
    listener.setblocking(False)
    poll = select.epoll()
    poll.register(listener, select.EPOLLIN)
    streams: dict[int, socket.socket] = {}
    while True:
        for number, _event in poll.poll():
            stream = streams.get(number)
            if stream is None:
                stream, _ = listener.accept()
                stream.setblocking(False)
                streams[stream.fileno()] = stream
                poll.register(stream, select.EPOLLIN)
                continue
            try:
                data = stream.recv(65536)
            except ConnectionResetError:  # The client has exited.
                data = b""
            if data:
                if data[0] == 0x81:
                    stream.send(frame)
                elif b"Upgrade: websocket" in data:
                    stream.send(b"HTTP/1.1 101 Switching Protocols\r\n\r\n")
                else:
                    stream.send(answer * data.count(b"GET "))
            else:
                poll.unregister(stream)
                streams.pop(number).close()


PEERS = {
    "uvicorn": uvicorn,
    "granian": granian,
    "aiohttp": aiohttp,
    "websockets": websockets,
    "picows": picows,
    "bare": bare,
}

if __name__ == "__main__":
    PEERS[sys.argv[1]](int(sys.argv[2]))
