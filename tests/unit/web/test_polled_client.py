"""End-to-end tests of `WsClient` against real servers."""

import os
import socket
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from queue import SimpleQueue
from threading import Event, Thread

import pytest
from websockets.exceptions import ConnectionClosed
from websockets.sync.server import ServerConnection, serve

from meshrt.web.websocket import polled_options
from tests.support import forking

PRELUDE = """
fn open(options :: Int) = WsClient.connect("URL", options).unwrap()

fn show(outcome) = println("${outcome}")

fn next(connection :: Int) do
  case WsClient.recv(connection, 60000) do
    Ok(m) -> println("${m.kind} ${Hex.encode(m.data)} ${m.close_code} ${m.close_reason}".trim())
    Err(reason) -> println(reason)
  end
end

fn wait_for_reader(connection :: Int) do
  while WsClient.recv(connection, 0) == Err("TIMEOUT: WebSocket receive") do
    Timer.sleep(1)
  end
end

# Returns when a send fails.
fn wait_for_close(connection :: Int) do
  while WsClient.send_text(connection, "").is_ok() do
    Timer.sleep(1)
  end
end
"""

UNKNOWN = "closed or unknown WebSocket handle"


class Peer:
    """A server that obeys the client's commands, and echoes other messages.

    `closes` gets the code and the reason of each client's close frame."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.url = ""
        self.closes: SimpleQueue[tuple[int | None, str | None]] = SimpleQueue()
        self.is_over = Event()
        self.size = 0

    def handle(self, connection: ServerConnection) -> None:
        with suppress(ConnectionClosed):
            while True:
                self._obey(connection, connection.recv())
        self.closes.put((connection.close_code, connection.close_reason))

    def _obey(self, connection: ServerConnection, message: str | bytes) -> None:
        match message.split() if isinstance(message, str) else None:
            case ["close", code, reason]:
                connection.close(int(code), reason)
            case ["burst", count]:
                with connection.protocol_mutex:
                    connection.socket.sendall(b"\x81\x01a" * int(count))
            case ["size", size]:
                connection.send("a" * int(size))
            case ["garble"]:
                connection.socket.sendall(b"\x81\x01\xff")
            case ["vanish"]:
                connection.socket.shutdown(socket.SHUT_RDWR)
            case ["freeze"]:
                # The thread that reads frames and answers pings needs this lock.
                with connection.protocol_mutex:
                    self.is_over.wait(60)
            case []:
                pass
            case _ if len(message) > 1000:
                self.size += len(message)
            case _:
                connection.send(message)

    def run(self, body: str, **constants: float) -> list[str]:
        """Run the body of `main`, and return its output."""
        path = self.directory / "program.mpl"
        path.write_text(f"{PRELUDE}\nfn main() do{body}end\n".replace("URL", self.url))
        kept = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
        if constants:
            names = {"grace": "polled._GRACE", "patience": "client.PEER_TIMEOUT"}
            values = {f"meshrt.web.websocket.{names[name]}": n for name, n in constants.items()}
            command = [*forking.meshc_with(values), "run", str(path)]
            done = subprocess.run(command, capture_output=True, text=True, env=kept, timeout=120)
        else:
            done = forking.meshc(["run", str(path)], self.directory, kept)
        assert done.returncode == 0, done.stderr
        assert "patience" in constants or done.stderr == ""
        return done.stdout.splitlines()

    def next_close(self) -> tuple[int | None, str | None]:
        return self.closes.get(timeout=60)


@pytest.fixture
def peer(tmp_path: Path) -> Iterator[Peer]:
    started = Peer(tmp_path)
    with serve(started.handle, "127.0.0.1", 0, max_size=None) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        started.url = f"ws://127.0.0.1:{server.socket.getsockname()[1]}/"
        yield started
        started.is_over.set()
        server.shutdown()


@pytest.mark.slow
def test_messages_bypass_the_mailbox(peer: Peer) -> None:
    body = """
  send(self(), 7)
  let c = open(WsClient.options())
  [0, 5, -1].map(fn ms -> show(WsClient.recv(c, ms)) end)
  show(WsClient.send_text(c, "té"))
  show(WsClient.send_bytes(c, Bytes.from_list([0, 255])))
  show(WsClient.recv(c, 9223372036854775807))
  next(c)
  [0, 1005, 1006, 2999, 5000].map(fn code -> show(WsClient.close(c, code, "")) end)
  show(WsClient.close(c, 1000, "é".repeat(62)))
  show(WsClient.close(c, 4001, "bye"))
  show(WsClient.close(c, 1000, ""))
  show(WsClient.send_text(c, "late"))
  next(c)
  [0, 0].map(fn _ -> show(receive do n -> n + 1 after 0 -> 0 end) end)
"""
    assert peer.run(body) == [
        *["Err(TIMEOUT: WebSocket receive)"] * 2,
        *("Err(WsClient.recv: the timeout must not be negative)", "Ok(())", "Ok(())"),
        "Ok(WsMessage { kind: text, data: Bytes(3), close_code: 0, close_reason:  })",
        "binary 00ff 0",
        *(
            f"Err(WsClient.close: {n} is not a valid close code)"
            for n in (0, 1005, 1006, 2999, 5000)
        ),
        *("Err(WsClient.close: the reason must be at most 123 bytes of UTF-8)", "Ok(())"),
        *(f"Err({UNKNOWN})", f"Err({UNKNOWN})", UNKNOWN, "8", "0"),
    ]
    assert peer.next_close() == (4001, "bye")


@pytest.mark.slow
def test_close_or_failure_follows_the_queued_messages(peer: Peer) -> None:
    body = """
  for command in ["close 4000 enough", "vanish", "garble", "size 21"] do
    let c = open(WsClient.options() |> WsClient.max_message_bytes(20))
    WsClient.send_text(c, "size 1").unwrap()
    WsClient.send_text(c, command).unwrap()
    [0, 0, 0].map(fn _ -> next(c) end)
    println("${WsClient.send_text(c, "a").is_err()} ${WsClient.close(c, 1000, "")}")
  end
"""
    endings = [
        ["close  4000 enough", "the WebSocket is closed"],
        ["the WebSocket connection was lost"] * 2,
        ["the WebSocket connection failed: 1007 invalid UTF-8"] * 2,
        ["the message is larger than 20 bytes"] * 2,
    ]
    assert peer.run(body) == [line for e in endings for line in ("text 61 0", *e, "true Ok(())")]


@pytest.mark.slow
def test_oversized_message_is_not_sent(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options() |> WsClient.max_message_bytes(2))
  show(WsClient.send_text(c, "aé"))
  WsClient.send_text(c, "é").unwrap()
  next(c)
  show(WsClient.send_text(open(WsClient.options()), "a".repeat(1048577)))
"""
    assert peer.run(body) == [
        *("Err(the message is larger than 2 bytes)", "text c3a9 0"),
        "Err(the message is larger than 1048576 bytes)",
    ]


@pytest.mark.slow
def test_unread_messages_beyond_the_capacity_disconnect(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options() |> WsClient.queue_capacity(2))
  WsClient.send_text(c, "burst 3").unwrap()
  wait_for_close(c)
  [0, 0, 0].map(fn _ -> next(c) end)
"""
    error = "BACKPRESSURE: more than 2 WebSocket messages are unread"
    assert peer.run(body) == ["text 61 0", "text 61 0", error]
    assert peer.next_close() == (1008, "too many unread messages")


@pytest.mark.slow
def test_prompt_reader_keeps_up_with_a_burst(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options() |> WsClient.queue_capacity(8))
  WsClient.send_text(c, "burst 2000").unwrap()
  show((0..2000).all(fn _ -> WsClient.recv(c, 60000).is_ok() end))
"""
    assert peer.run(body) == ["true"]


@pytest.mark.slow
def test_largest_timeout_is_accepted(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options())
  WsClient.send_text(c, "a").unwrap()
  show(WsClient.recv(c, 9223372036854775807).is_ok())
"""
    assert peer.run(body) == ["true"]


@pytest.mark.slow
def test_connection_has_one_reader_at_a_time(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options())
  let killed = spawn(fn -> next(c) end)
  wait_for_reader(c)
  next(c)
  Process.exit(killed, "kill")
  while WsClient.recv(c, 0) != Err("TIMEOUT: WebSocket receive") do Timer.sleep(1) end
  let reader = Job.async(fn -> [0, 0].map(fn _ -> next(c) end) end)
  wait_for_reader(c)
  WsClient.close(c, 1000, "done").unwrap()
  Job.await(reader)
"""
    busy = "another process is already receiving from the WebSocket"
    assert peer.run(body) == [busy, "close  1000 done", UNKNOWN]


@pytest.mark.slow
def test_options_are_validated_and_used_up(peer: Peer) -> None:
    limits = {
        "connect_timeout": (1, 120_000),
        "heartbeat_timeout": (1000, 300_000),
        "max_message_bytes": (1, 16 << 20),
        "queue_capacity": (1, 65_536),
    }
    body, expected = "\n  let largest = WsClient.options()\n", []
    for name, (first, last) in limits.items():
        body += f"  WsClient.{name}(largest, {last})\n"
        for n in (first - 1, last + 1):
            body += f'  show(WsClient.connect("URL", WsClient.{name}(WsClient.options(), {n})))\n'
            expected.append(f"Err(WsClient.{name} must be from {first} to {last}, but it is {n})")
    body += """
  open(largest)
  let failed = WsClient.options()
  show(WsClient.connect("nonsense", failed))
  for options in [largest, failed, WsClient.queue_capacity(0, 5)] do
    show(WsClient.connect("URL", options))
  end
"""
    used = "Err(used or unknown WebSocket options handle)"
    assert peer.run(body) == [*expected, "Err(invalid URL: nonsense)", used, used, used]


def test_oldest_unused_options_are_dropped(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(polled_options, "_MAX_UNUSED", 2)
    polled_options.UNUSED.clear()
    handles = [polled_options.create_options() for _ in range(3)]
    assert list(polled_options.UNUSED) == handles[1:]


@pytest.mark.slow
def test_unanswered_handshake_times_out(peer: Peer) -> None:
    body = """
  show(WsClient.connect("URL", WsClient.options() |> WsClient.connect_timeout(50)))
"""
    with socket.create_server(("127.0.0.1", 0)) as deaf:
        peer.url = f"ws://127.0.0.1:{deaf.getsockname()[1]}/"
        assert peer.run(body) == ["Err(TIMEOUT: timed out during opening handshake)"]


@pytest.mark.slow
def test_heartbeat_detects_a_silent_server(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options() |> WsClient.heartbeat_timeout(1000))
  WsClient.send_text(c, "freeze").unwrap()
  next(c)
"""
    assert peer.run(body) == ["TIMEOUT: no WebSocket heartbeat within 1000 ms"]


@pytest.mark.slow
def test_sender_waits_for_a_server_until_that_stops_reading(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options())
  WsClient.send_text(c, "freeze").unwrap()
  let data = "a".repeat(500000).to_bytes()
  show((0..400).all(fn _ -> WsClient.send_bytes(c, data).is_ok() end))
  next(c)
"""
    error = "the WebSocket connection failed: 1008 does not read"
    assert peer.run(body, patience=0.3) == ["false", error]


@pytest.mark.slow
def test_program_exit_sends_the_last_messages_and_closes(peer: Peer) -> None:
    body = """
  let c = open(WsClient.options())
  (0..20).map(fn _ -> WsClient.send_bytes(c, "a".repeat(500000).to_bytes()).unwrap() end)
"""
    assert peer.run(body) == []
    assert (peer.next_close(), peer.size) == ((1001, ""), 10_000_000)


@pytest.mark.slow
def test_only_abandoned_connections_are_freed(peer: Peer) -> None:
    body = """
  let passed = Job.await(Job.async(fn -> open(WsClient.options()) end)).unwrap()
  WsClient.send_text(passed, "").unwrap()
  let reported = open(WsClient.options())
  WsClient.send_text(reported, "close 4000 enough").unwrap()
  next(reported)
  let abandoned = Job.await(Job.async(fn -> open(WsClient.options()) end)).unwrap()
  # Timers fire in order, so the grace periods are over afterwards.
  Timer.sleep(700)
  next(abandoned)
  next(reported)
  WsClient.send_text(passed, "a").unwrap()
  next(passed)
  WsClient.close(passed, 1000, "").unwrap()
"""
    assert peer.run(body, grace=0.5) == ["close  4000 enough", UNKNOWN, UNKNOWN, "text 61 0"]
    assert {peer.next_close()[0] for _ in range(3)} == {4000, 1001, 1000}
