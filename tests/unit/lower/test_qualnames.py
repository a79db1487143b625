"""Crash reports and `Process.info` show the Mesh names of functions."""

from pathlib import Path
from types import CodeType

from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from meshrt.system.crash.report import title as title_of

PROGRAM = """
interface Show do
  fn show(self) -> String
end

struct Box do
  value :: Int
end

impl Show for Box do
  fn show(self) -> String do "box" end
end

service Till do
  fn init() -> Int do 5 end
  call Peek() :: Int do |cash| (cash, cash) end
  cast Clear() do |_cash| 0 end
end

actor class(n :: Int) do
  class(n)
end

fn sum(a :: Int) -> Int do a end
fn sum(a :: Int, b :: Int) -> Int do a + b end

fn main() do
  fn inner() do 1 end
  println("${inner()}")
end
"""


CYCLE = """
actor waiting(n :: Int) do
  receive do
    0 -> println("over")
    m -> class(m)
  end
end

actor class(n :: Int) do
  waiting(n)
end

fn main() do
  spawn(waiting, 1)
end
"""


def test_line_number_identifies_the_function_in_a_merged_loop(tmp_path: Path) -> None:
    path = tmp_path / "main.mpl"
    path.write_text(CYCLE)
    program, _ = compile_program(discover(str(path)))
    codes = [c for c in program.codes["mesh.main"].co_consts if isinstance(c, CodeType)]
    (loop,) = (code for code in codes if code.co_name == "waiting_or_class_")
    assert [title_of(loop, line) for line in (2, 5, 9, 10)] == ["waiting"] * 2 + ["class"] * 2


def test_qualified_names_are_the_mesh_names(tmp_path: Path) -> None:
    path = tmp_path / "main.mpl"
    path.write_text(PROGRAM)
    program, _ = compile_program(discover(str(path)))
    code = program.codes["mesh.main"]
    found = {c.co_name: c.co_qualname for c in code.co_consts if isinstance(c, CodeType)}
    for name, title in {
        "Till_init": "Till.init",
        "Till_on_peek": "Till.Peek",
        "Till_on_clear": "Till.Clear",
        "Box_show": "Box.show",
        "class_": "class",
        "sum__1": "sum",
        "sum__2": "sum",
        "main": "main",
    }.items():
        assert found.get(name) == title
