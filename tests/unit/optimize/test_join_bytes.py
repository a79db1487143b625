"""A loop that only appends to Bytes joins the parts once."""

import ast
from itertools import product

import pytest

from tests.fuzz.differential.compare import check_program
from tests.support.emitted_code import emitted_module

STEPS = {
    "data.concat(part(n))": True,
    "data.concat(part(n)).concat(part(n + 1))": True,
    "if n % 2 == 0 do data.concat(part(n)) else data end": True,
    "(0..n).reduce(data, fn inner, m -> inner.concat(part(m)) end)": True,
    "data.concat(part(data.length()))": False,
    "data.concat(data)": False,
    "part(n).concat(data)": False,
    "if n == 3 do part(9) else data.concat(part(n)) end": False,
    "if data.length() > 2 do data else data.concat(part(n)) end": False,
    "if n == 3 do data.concat([fn -> data end].head()()) else data.concat(part(n)) end": False,
}
LOOPS = [
    "fn build(start :: Bytes, count :: Int) = (0..count).reduce(start, fn data, n -> STEP end)",
    "fn build(data :: Bytes, n :: Int) -> Bytes = if n == 0 do data else build(STEP, n - 1) end",
]
REST = """
fn part(n :: Int) -> Bytes do
  println("part ${n}")
  Bytes.from_list([n])
end
fn main() do
  let start = part(7)
  for count in 0..6 do
    println("${build(start, count).to_list()} ${start.to_list()}")
  end
end
"""


@pytest.mark.parametrize(("loop", "step"), [*product(LOOPS, STEPS)])
def test_loop_is_joined_only_if_it_does_not_read_the_bytes(loop, step):
    text = loop.replace("STEP", step) + REST
    assert ("b''.join(" in ast.unparse(emitted_module(text))) == STEPS[step]
    check_program(text)
