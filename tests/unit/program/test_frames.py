"""The variables that a debugger shows for a frame of Mesh code."""

import ast
import re
import sys
from pathlib import Path
from typing import Any

import pytest

from meshrt.program.frames import mesh_frame
from tests.support import forking

# Each comment has the variables that are in scope when the program first reaches its line.
PROGRAM = """\
fn blocks(x :: Int, from :: Int) -> Int do
  let x = x * 2 # x=1, from=7
  if x > 0 do # x=2, from=7
    let x = x + 1
    println("${x}") # x=3, from=7
  end
  let (x, len) = (x + from, 0) # x=2, from=7
  case Some(x + 1) do # x=9, from=7, len=0
    Some(x) when x > len ->
      println("${x}") # x=10, from=7, len=0
    _ -> ()
  end
  for x in 5..6 do # x=9, from=7, len=0
    println("${x}") # x=5, from=7, len=0
  end
  let f = fn x ->
    let x = x + from # x=9, from=7
    x # x=16, from=7
  end
  f(x)
end

fn count(n, x) do
  let x = x + n
  if n == 0 do
    x # n=0, x=11
  else
    count(n - 1, x) # n=1, x=11
  end
end

fn ping(n) = if n == 0 do 0 else pong(n - 1, 5) end

fn pong(k, n) do
  let n = n + k + 1
  ping(n - 6) # k=0, n=6
end

actor listener(x :: Int) do
  receive do
    (x, 1) ->
      println("${x}") # x=4
    _ -> ()
  end
  println("${x}") # x=3
end

service Till do
  fn init(x :: Int) = x

  call Add(n :: Int) :: Int do |x|
    let x = x + n # n=4, x=3
    (x, x) # n=4, x=7
  end
end

fn main() do
  println("${blocks(1, 7)} ${count(1, 10)} ${ping(1)} ${Till.add(Till.start(3), 4)}")
  send(spawn(listener, 3), (4, 1))
end

fn unused() = Debug.break()
"""

TRACER = """\
import sys
from meshc.cli import main
from meshc.cli.commands.run import AROUND
from meshrt.program.frames import mesh_frame

seen = {}

def trace(frame, event, _):
    if frame.f_code.co_filename.endswith(".mpl"):
        if event == "line" and frame.f_code.co_name != "<module>":
            variables = mesh_frame(frame).f_locals.items()
            seen.setdefault(frame.f_lineno, {k: v for k, v in variables if type(v) is int})
        return trace

def traced(start):
    def run(*arguments, **options):
        sys.settrace(trace)
        status = start(*arguments, **options)
        sys.settrace(None)
        print(seen, flush=True)
        return status
    return run

AROUND.append(traced)
main(["run", "scopes.mpl"])
"""


def test_frame_has_the_bindings_that_are_in_scope(tmp_path: Path) -> None:
    (tmp_path / "scopes.mpl").write_text(PROGRAM)
    done = forking.run(
        [sys.executable, "-c", TRACER],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
    )
    seen = ast.literal_eval(done.stdout.splitlines()[-1])
    expected = {
        number: {name: int(value) for name, value in re.findall(r"(\w+)=(\d+)", line)}
        for number, line in enumerate(PROGRAM.splitlines(), 1)
        if "#" in line
    }
    assert {number: seen[number] for number in expected} == expected


# The Python code of a function in which `cents` is shadowed and `part` is bound by a pattern.
EMITTED = """\
__mesh_scopes__ = (
    ((5, 0), (9, 0), "cents", "cents"),
    ((7, 0), (9, 0), "cents", "cents_2"),
    ((7, 0), (9, 0), "part", "pair[0]"))
def price(cents, pair):
    cents_2 = cents * 2
    stop()
    return cents, cents_2, pair
"""


def test_assignment_changes_the_current_binding_but_no_part_of_a_matched_value() -> None:
    def stop() -> None:
        variables = mesh_frame(sys._getframe(1)).f_locals
        variables["cents"] = 300
        with pytest.raises(ValueError, match="`part` is a part of a matched value"):
            variables["part"] = 9
        # pdb writes unchanged variables back.
        variables["part"] = variables["part"]
        assert variables == {"cents": 300, "part": 1}

    module: dict[str, Any] = {"stop": stop}
    exec(EMITTED, module)
    assert module["price"](5, (1, 2)) == (5, 300, (1, 2))
