"""Standard output of complete programs: one write per call, and handling of a closed pipe."""

import os
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

WITHOUT_PROCESSES = """
fn main() do
  for n in 0..1000000 do
    println("line ${n}")
  end
end
"""

WITH_PROCESSES = """
actor talker(n :: Int) do
  println("line ${n}")
  Timer.sleep(0)
  talker(n + 1)
end

fn main() do
  spawn(talker, 0)
  receive do
    () -> ()
  end
end
"""

WRITES = """
fn long(text :: String, times :: Int) -> String do
  if times == 0 do text else long(text <> text, times - 1) end
end

actor writer(text :: String) do
  println(text)
end

fn main() do
  println("first")
  print("half")
  println("")
  println("👍")
  spawn(writer, long("a", 17))
  spawn(writer, long("b", 13))
  IO.puts("last")
end
"""


def command(directory: Path, text: str) -> list[str]:
    path = directory / "output.mpl"
    path.write_text(text)
    return [sys.executable, "-m", "meshc", "run", "--no-color", str(path)]


def environment(directory: Path) -> dict[str, str]:
    return {**os.environ, "XDG_CACHE_HOME": str(directory / "cache")}


@pytest.mark.parametrize(
    "text", [WITHOUT_PROCESSES, WITH_PROCESSES], ids=["without processes", "with processes"]
)
def test_program_exits_quietly_when_the_reader_closes_the_pipe(text: str, tmp_path: Path) -> None:
    """This is the behaviour of `meshc run program.mpl | head -1`."""
    with forking.Popen(
        command(tmp_path, text),
        env=environment(tmp_path),
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        assert process.stdout is not None and process.stderr is not None
        assert process.stdout.readline() == "line 0\n"
        process.stdout.close()
        assert process.wait(60) == 1
        assert process.stderr.read() == ""


@pytest.mark.skipif(
    not hasattr(os, "RWF_NOWAIT"), reason="socket writes are chunked without RWF_NOWAIT"
)
def test_one_call_is_one_write(tmp_path: Path) -> None:
    """Standard output is a `SOCK_SEQPACKET` socket, which preserves write boundaries."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    theirs.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 20)
    with ours:
        with theirs:
            process = forking.Popen(
                command(tmp_path, WRITES), env=environment(tmp_path), stdout=theirs.fileno()
            )
        ours.settimeout(60)
        writes = []
        while data := ours.recv(1 << 20):
            writes.append(data)
        assert process.wait(60) == 0
    long = [b"a" * (1 << 17) + b"\n", b"b" * (1 << 13) + b"\n"]
    assert sorted(writes) == sorted([b"first\n", b"half", b"\n", "👍\n".encode(), b"last\n", *long])
    assert writes[:4] == [b"first\n", b"half", b"\n", "👍\n".encode()]
