"""`Command`: running external programs, with and without the process scheduler."""

import os
import sys
from pathlib import Path

import pytest

from meshrt.std import command
from meshrt.values import Err, List, Ok
from tests.support import forking

pytestmark = pytest.mark.slow

CALLS = """
fn main() do
  println("${Command.run("sh", ["-c", "cat; echo 'a b' \\"$1\\" >&2; exit 3", "sh", "$HOME é"])}")
  println("${Command.run("sh", ["-c", "kill -9 $$"])}")
  println("${Command.run("cat", [], "zwölf\\n")} ${Command.run("printf", ["\\\\377"])}")
  println("${Command.run("/nonexistent", [])} ${Command.run("/", [])}")
  let large = "0123456789".replace("", "abcdefghij".replace("", "0123456789"))
  let echoed = Command.run("cat", [], large)
  println("${echoed == Ok((0, large, ""))} ${Command.run("true", [], large)}")
  PROCESSES
end
"""


@pytest.mark.parametrize("processes", ["", 'println("${Process.alive(self())}")'])
def test_run_returns_status_and_output_or_an_error(processes: str, tmp_path: Path) -> None:
    path = tmp_path / "commands.mpl"
    path.write_text(CALLS.replace("PROCESSES", processes))
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        env={**os.environ, "XDG_CACHE_HOME": str(tmp_path / "cache")},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.stderr == ""
    assert done.stdout.splitlines()[:9] == [
        "Ok((3, , a b $HOME é",
        "))",
        "Ok((137, , ))",
        "Ok((0, zwölf",
        ", )) Err(`printf` exited with status 0, but its output is not valid UTF-8. "
        "Use Command.run_bytes.)",
        "Err(No such file or directory (os error 2)) Err(Permission denied (os error 13))",
        "true Ok((0, , ))",
        *(["true"] if processes else []),
    ]


def test_argument_may_be_empty_but_not_contain_nul() -> None:
    assert command.run_now("echo", List.of("a\0b")) == Err("embedded null byte")
    assert command.run_now("echo", List.of("")) == Ok((0, "\n", ""))


KILLED = """
actor runner(boss :: Pid) do
  send(boss, :begun)
  Command.run("sh", ["-c", "TRAP echo $$ > PIPE; exec sleep 1000"])
end

fn main() do
  let pid = spawn(runner, self())
  receive do
    :begun -> ()
  end
  case File.read("PIPE") do
    Ok(number) -> print(number)
    Err(reason) -> println(reason)
  end
  Process.monitor(pid)
  Process.exit(pid, "kill")
  receive do
    (:down, _, _, reason) -> println("down: ${reason}")
  end
end
"""


@pytest.mark.parametrize(("trap", "kill_delay"), [("", 3600), ("trap '' TERM;", 0.01)])
def test_subprocess_is_killed_with_the_calling_process(
    trap: str, kill_delay: float, tmp_path: Path
) -> None:
    fifo = tmp_path / "fifo"
    os.mkfifo(fifo)
    path = tmp_path / "killed.mpl"
    path.write_text(KILLED.replace("TRAP", trap).replace("PIPE", str(fifo)))
    meshc = forking.meshc_with({"meshrt.std.command._KILL_DELAY": kill_delay})
    done = forking.run(
        [*meshc, "run", "--no-color", str(path)],
        env={**os.environ, "XDG_CACHE_HOME": str(tmp_path / "cache")},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.stderr == ""
    number, down = done.stdout.splitlines()
    assert down == "down: killed"
    with pytest.raises(ProcessLookupError):
        os.kill(int(number), 0)
