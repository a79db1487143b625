"""End-to-end tests of Mesh programs that use the HTTP client."""

import os
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from threading import Event

import pytest

from tests.support import forking
from tests.support.scripted_server import (
    Connection,
    Received,
    Server,
    answer,
    chunks,
    redirect,
    reset,
    silence,
)

pytestmark = pytest.mark.slow

Run = Callable[..., str]


def environment(directory: Path) -> dict[str, str]:
    kept = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
    return {**kept, "XDG_CACHE_HOME": str(directory / "cache")}


@pytest.fixture
def run(tmp_path: Path) -> Run:
    """Return a function that runs a program, with `URL` replaced, and returns its stdout."""

    def run(program: str, server: Server, *, errors: str = "") -> str:
        path = tmp_path / "program.mpl"
        path.write_text(program.replace("URL", server.url))
        arguments = ["run", "--no-color", str(path)]
        done = forking.meshc(arguments, tmp_path, environment(tmp_path))
        assert done.returncode == 0, done.stderr
        assert errors in done.stderr if errors else not done.stderr
        return done.stdout

    return run


def test_response_is_a_struct_that_coerces_to_its_body(run: Run) -> None:
    program = """
fn shout(text :: String) = String.to_upper(text)

fn show(url) -> Int!String do
  let response = Http.send(Http.build(:get, url))?
  println("${response.status} ${response.body} ${Map.get(response.headers, "x-tea")}")
  println("${response == response} ${response}")
  println(response)
  println(shout(response))
  response |> String.length |> Int.to_string |> println
  Http.send(Http.build(:get, url))? |> println
  Ok(String.length(response))
end

fn main() do
  println("${show("URL/tea")}")
  println("${HTTP.get("URL/tea")} ${HTTP.get("URL/missing")}")
  println("${HTTP.post("URL/tea", json { cups: 2 })}")
end
"""

    def respond(request: Received) -> bytes:
        found = request.target == "/tea"
        return answer(200 if found else 404, request.body or b"black", "X-Tea: Assam")

    with Server(respond) as server:
        assert run(program, server) == (
            "200 black Assam\n"
            "true HttpResponse { status: 200, body: black, "
            "headers: %{content-length => 5, x-tea => Assam} }\n"
            "black\nBLACK\n5\nblack\nOk(5)\n"
            "Ok(black) Err(http status: 404)\n"
            'Ok({"cups":2})\n'
        )


def test_requests_are_handles(run: Run) -> None:
    program = """
fn main() do
  let request = Http.build(:post, "URL/a") |> Http.query("q", "x y") |> Http.header("X-A", "1")
  Http.json(request, json { n: 1 })
  println("${Http.timeout(request, 60000) == request}")
  for _ in 0..2 do
    let _ = Http.send(request)
  end
  println("${Http.send(request + 100)}")
end
"""
    with Server(lambda _request: answer()) as server:
        assert run(program, server) == "true\nErr(invalid request handle)\n"
    assert [request.target for request in server.requests] == ["/a?q=x%20y"] * 2
    assert [request.body for request in server.requests] == [b'{"n":1}'] * 2


def test_client_reuses_its_connections(run: Run) -> None:
    program = """
fn main() do
  let client = Http.client()
  let request = Http.build(:get, "URL")
  for _ in 0..3 do
    println("${Http.send_with(client, request)}")
  end
  println("${Http.send_with(client, Http.timeout(request, 0))}")
  Http.client_close(client)
  Http.client_close(client)
  println("${Http.send_with(client, request)} ${Http.send_with(request, request)}")
  let _ = Http.send(Http.timeout(request, 60000))
  ()
end
"""
    with Server(lambda _request: answer(500)) as server:
        lines = run(program, server).splitlines()
    assert lines == [
        *["Ok(HttpResponse { status: 500, body: , headers: %{content-length => 0} })"] * 3,
        "Err(TIMEOUT: no response within 0 ms)",
        "Err(client is closed) Err(invalid client handle)",
    ]
    assert [request.connection for request in server.requests] == [0, 0, 0, 1]


def test_request_blocks_only_its_process_and_is_cancelled_on_kill(run: Run) -> None:
    program = """
actor fetch() do
  println("${HTTP.get("URL/silent")}")
end

fn main() do
  let pid = spawn(fetch)
  println("${HTTP.get("URL/asked")}")
  Process.monitor(pid)
  Process.exit(pid, "kill")
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  println("${HTTP.get("URL/gone")}")
end
"""
    asked, gone = Event(), Event()

    def wait(connection: Connection) -> None:
        asked.set()
        silence(connection)
        gone.set()

    def respond(request: Received) -> bytes | Callable[[Connection], None]:
        if request.target == "/silent":
            return wait
        return answer(200, str((asked if request.target == "/asked" else gone).wait(60)))

    with Server(respond) as server:
        assert run(program, server) == "Ok(True)\nkilled\nOk(True)\n"


def test_stream_delivers_whole_characters_and_keeps_the_program_alive(run: Run) -> None:
    program = """
fn main() do
  let handle = Http.stream(Http.build(:get, "URL"), fn piece ->
    println("${String.length(piece)} ${String.slice(piece, 0, 2)}")
    "ok"
  end)
  println("${handle != 0}")
end
"""
    text = ("ä€" * 5000).encode()
    with Server(lambda _request: chunks(text[:1], text[1:4], text[4:])) as server:
        started, *pieces = run(program, server).splitlines()
    assert started == "true"
    assert sum(int(piece.split()[0]) for piece in pieces) == 10_000
    assert {piece.split()[1] for piece in pieces} <= {"ä€", "€ä", "ä", "€"}
    assert len(pieces) >= 25_000 / 8192


def test_stream_can_be_stopped_or_cancelled(run: Run) -> None:
    program = """
actor listen(boss :: Pid, url :: String, answer :: String) do
  let handle = Http.stream(Http.build(:get, url), fn piece ->
    send(boss, piece)
    answer
  end)
  receive do
    :cancel -> Http.cancel(handle)
  end
  Http.cancel(handle)
end

fn main() do
  let stopped = spawn(listen, self(), "URL/stop", "stop")
  receive do
    piece -> println("${piece} ${HTTP.get("URL/gone")}")
  end
  let cancelled = spawn(listen, self(), "URL/cancel", "ok")
  receive do
    piece -> send(cancelled, :cancel)
  end
  println("${HTTP.get("URL/gone")}")
end
"""
    gone = Event()

    def endless(connection: Connection) -> None:
        connection.wfile.write(b"HTTP/1.1 200 OK\r\n\r\npiece")
        silence(connection)
        gone.set()

    def respond(request: Received) -> bytes | Callable[[Connection], None]:
        if request.target != "/gone":
            return endless
        was_left = gone.wait(60)
        gone.clear()
        return answer(200, str(was_left))

    with Server(respond) as server:
        assert run(program, server) == "piece Ok(True)\nOk(True)\n"


def test_stream_failure_does_not_crash_the_caller(run: Run) -> None:
    program = """
fn start(path, f) = Http.stream(Http.build(:get, "URL/${path}"), f) != 0

fn main() do
  println("${start("none", fn _ -> "ok" end)}")
  println("${start("whole", fn _ -> panic("no") end)}")
  println("${HTTP.get("URL/whole")}")
end
"""
    answers = {"/none": reset, "/whole": answer(200, "whole")}
    with Server(lambda request: answers[request.target]) as server:
        lines = run(program, server, errors=": no\n").splitlines()
    assert sorted(lines) == ["Ok(whole)", "false", "true"]


def test_truncated_stream_is_reported(run: Run) -> None:
    program = """
fn main() do
  Http.stream(Http.build(:get, "URL/"), fn piece ->
    println(piece)
    "ok"
  end)
end
"""
    cut = answer(200, "cut")[:-1]
    with Server(lambda _request: lambda connection: connection.wfile.write(cut)) as server:
        assert run(program, server, errors="(received 2 bytes, expected 3)\n") == "cu\n"


def test_binary_bodies_round_trip_and_are_not_text(run: Run) -> None:
    program = """
fn show(response :: HttpBytesResponse) = println("${response.status} ${Hex.encode(response.body)}")

fn main() do
  let request = Http.build(:put, "URL/") |> Http.body_bytes(Bytes.from_hex("89504eff")?)
  show(Http.send_bytes(request)?)
  show(Http.send_bytes_with(Http.client(), request)?)
  println("${Result.is_err(Http.send(request))} ${HTTP.get("URL/missing")}")
  let moved = Http.build(:get, "URL/moved") |> Http.follow_redirects(false) |> Http.send()
  println(Map.get(moved?.headers, "location"))
  Http.stream(request, fn _ -> panic("not text") end)
  Http.stream_bytes(request, fn piece ->
    println(Hex.encode(piece))
    "ok"
  end)
  Ok(())
end
"""
    answers = {"/moved": redirect(302, "/new"), "/missing": answer(404, b"\xff")}
    with Server(lambda r: answers.get(r.target, answer(200, r.body))) as server:
        output = run(program, server, errors="Http.stream failed: the body is not valid utf-8")
    *lines, streamed = output.split("\n", 4)
    assert lines == [*["200 89504eff"] * 2, "true Err(http status: 404)", "/new"]
    assert streamed.replace("\n", "") == "89504eff"


def test_stream_without_a_completion_callback_logs_an_error_status(run: Run) -> None:
    program = 'fn main() = Http.stream(Http.build(:get, "URL/"), fn _ -> "ok" end)'
    with Server(lambda _: answer(503, b"later")) as server:
        run(program, server, errors="Http.stream failed: http status: 503")


def test_stream_reports_its_outcome_to_the_completion_callback(run: Run) -> None:
    program = """
fn show(result :: Result<Int, String>) = println("${result}")

fn main() do
  Http.stream_bytes(Http.build(:get, "URL/whole"), fn _ -> "ok" end, show)
  Http.stream_bytes(Http.build(:get, "URL/whole"), fn _ -> "stop" end, show)
  Http.stream_bytes(Http.build(:get, "URL/whole"), fn _ -> panic("no") end, show)
  Http.stream_bytes(7, fn _ -> "ok" end, show)
  Http.stream(Http.build(:get, "URL/cut"), fn _ -> "ok" end, show)
end
"""
    whole = answer(404, "tea")

    def respond(request: Received) -> bytes | Callable[[Connection], None]:
        return whole if request.target == "/whole" else lambda peer: peer.wfile.write(whole[:-1])

    with Server(respond) as server:
        lines = run(program, server, errors=": no\n").splitlines()
    (cut,) = (line for line in lines if "(received 2 bytes, expected 3)" in line)
    errors = ["cancelled", "the callback panicked", "invalid request handle"]
    assert sorted(lines) == sorted([cut, "Ok(404)", *(f"Err({error})" for error in errors)])


def test_stream_bytes_passes_text_to_a_callback_that_expects_it(run: Run) -> None:
    program = """
fn show(text) do
  println(text)
  "ok"
end

fn main() do
  let request = Http.build(:get, "URL")
  Http.stream_bytes(request, show)
  Http.stream_bytes(request, fn piece -> show(piece.to_upper()) end)
  Http.stream_bytes(request, fn piece -> show(Hex.encode(piece)) end)
  request |> Http.stream_bytes(fn piece -> show("<${piece}>") end)
  Http.stream_bytes(request, fn piece -> show("${Bytes.length(piece)}") end)
end
"""
    with Server(lambda _request: answer(200, "é")) as server:
        assert set(run(program, server).split()) == {"é", "É", "c3a9", "<é>", "2"}


def test_download_creates_a_file_only_on_success(run: Run, tmp_path: Path) -> None:
    program = """
fn main() do
  println("${Http.download(Http.build(:get, "URL/redirected"), "whole.bin")}")
  println("${Http.download(Http.build(:get, "URL/missing"), "missing.bin")}")
  println("${Http.download(Http.build(:get, "URL/whole"), "no/such/folder")}")
  case Http.download(Http.build(:get, "URL/cut"), "cut.bin") do
    Ok(size) -> println("${size}")
    Err(_) -> println("cut off")
  end
end
"""
    content = bytes(range(256)) * 1000

    def respond(request: Received) -> bytes | Callable[[Connection], None]:
        if request.target == "/cut":
            return lambda connection: connection.wfile.write(answer(200, content)[:-1])
        if request.target == "/redirected":
            return redirect(302, "/whole")
        return answer(200 if request.target == "/whole" else 404, content)

    with Server(respond) as server:
        assert run(program, server) == (
            "Ok(256000)\n"
            "Err(http status: 404)\n"
            "Err(No such file or directory (os error 2))\n"
            "cut off\n"
        )
    assert (tmp_path / "whole.bin").read_bytes() == content
    assert sorted(path.name for path in tmp_path.glob("*.bin*")) == ["whole.bin"]


def test_download_keeps_modes_links_and_special_files(run: Run, tmp_path: Path) -> None:
    program = """
fn main() do
  for name in ["private", "link", "fifo", "."] do
    println("${Http.download(Http.build(:get, "URL/"), name)}")
  end
end
"""
    (tmp_path / "private").touch(0o600)
    (tmp_path / "link").symlink_to("target")
    os.mkfifo(tmp_path / "fifo")
    with Server(lambda _: answer(200, b"new")) as server:
        assert run(program, server) == (
            "Ok(3)\nOk(3)\nErr(not a regular file)\nErr(Is a directory (os error 21))\n"
        )
    assert (tmp_path / "private").stat().st_mode & 0o777 == 0o600
    assert (tmp_path / "private").read_text() == (tmp_path / "target").read_text() == "new"
    assert (tmp_path / "fifo").is_fifo()


def test_sigint_stops_a_program_during_a_request(tmp_path: Path) -> None:
    path = tmp_path / "program.mpl"
    asked = Event()

    def wait(connection: Connection) -> None:
        asked.set()
        silence(connection)

    with Server(lambda _request: wait) as server:
        path.write_text(f'fn main() do\n  println("${{HTTP.get("{server.url}")}}")\nend\n')
        command = [sys.executable, "-m", "meshc", "run", str(path)]
        program = forking.Popen(
            command, env=environment(tmp_path), stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )
        assert asked.wait(60)
        program.send_signal(signal.SIGINT)
        output, _ = program.communicate(timeout=60)
    assert (program.returncode, output) == (130, b"")


def test_client_and_dispatch_preserve_repeated_headers(run: Run) -> None:
    program = """
fn cookies(_) do
  HTTP.response(204, "")
    |> HTTP.with_header("Set-Cookie", "a=é")
    |> HTTP.with_header("Set-Cookie", "b=é")
end

fn main() do
  println(Map.get(Http.send(Http.build(:get, "URL"))?.headers, "set-cookie"))
  let site = HTTP.router() |> HTTP.on_get("/", cookies)
  println(Map.get(HTTP.dispatch(site, "GET", "/", "").headers, "set-cookie"))
  Ok(())
end
"""
    head = b"HTTP/1.1 204 OK\r\nSet-Cookie: a=\xc3\xa9\r\nSet-Cookie: b=\xe9\r\n\r\n"
    with Server(lambda _request: head) as server:
        assert run(program, server) == "a=é\nb=é\n" * 2
