"""Whole programs that once printed something else."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

PROGRAMS = {
    "lists_that_run_out": (
        """\
# A loop that takes items off a list notices when there are none.
fn dropped(items :: List<Int>, 0) = items
fn dropped(items, n) = dropped(List.drop(items, 1), n - 1)

fn exchanged(items :: List<Int>, 0) = items
fn exchanged(items, n) = exchanged(n :: List.drop(items, 2), n - 1)

fn shortened(items :: List<Int>, 0) = items
fn shortened(items, n) = shortened(List.tail(items), n - 1)

fn replaced(items :: List<Int>, 0) = items
fn replaced(items, n) = replaced(n :: List.tail(items), n - 1)

fn main() do
  println("${dropped([1], 3)} ${exchanged([1], 3)} ${shortened([1, 2], 2)} ${replaced([7, 8], 2)}")
  println("${Job.await(Job.async(fn -> shortened([1], 3) end))}")
  println("${Job.await(Job.async(fn -> replaced([], 1) end))}")
end
""",
        "[] [1] [] [1, 8]\nErr(List.tail: empty list)\nErr(List.tail: empty list)\n",
        [
            "lists_that_run_out.mpl:9: List.tail: empty list",
            "lists_that_run_out.mpl:12: List.tail: empty list",
        ],
    ),
    "struct_from_a_function": (
        """\
# What a reduction begins with is no struct literal just because it has as many arguments as there are fields.
struct Span do
  low :: Int
  high :: Int
end

fn around(middle, reach) = Span {
  low: middle - reach,
  high: middle + reach
}

fn main() do
  println("${[1, 2].reduce(around(10, 3), fn span, n -> %{span | high: span.high + n} end)}")
end
""",
        "Span { low: 7, high: 16 }\n",
        [],
    ),
    "items_of_items": (
        """\
# An inner loop goes through an item whose index is computed.
fn show(rows :: List<List<Int>>) do
  for n in 0..2 do
    println("${rows.get(n + 1).map(fn x -> -x end)}")
  end
  println("done")
end

fn main() do
  show([[1], [2, 3], [4]])
  let own = [5, 6, 7].map(fn n -> [n] end)
  for n in 0..2 do
    println("${own.get(n + 1).map(fn x -> -x end)}")
  end
end
""",
        "[-2, -3]\n[-4]\ndone\n[-6]\n[-7]\n",
        [],
    ),
    "http_guards": (
        """\
# Middleware sees the path that the route has seen, and its fields are in every answer.
fn guard(request :: Request, next) -> Response do
  if Request.path(request).starts_with("/admin/") do
    HTTP.response(403, "")
  else
    HTTP.with_header(next(request), "X-Seen", "yes")
  end
end

fn path(request) = HTTP.response(200, Request.path(request))

fn main() do
  let router = HTTP.router()
    |> HTTP.use(guard)
    |> HTTP.on_get("/admin/:id", path)
    |> HTTP.on_get("/proxy/*", path)
    |> HTTP.on_get("/file", fn _ -> HTTP.file("there is none") end)
    |> HTTP.on_get("/nothing", fn _ -> HTTP.stream(204, %{}, fn write -> write("x") end) end)
  for target in ["//admin/7", "//proxy/http://there", "/file", "/nothing"] do
    let answer = HTTP.dispatch(router, "GET", target, "")
    println("${answer.status} '${answer.body}' ${answer.headers.find("x-seen")}")
  end
end
""",
        "403 '' None\n200 '/proxy/http://there' Some(yes)\n404 'Not Found' Some(yes)\n204 '' Some(yes)\n",
        [],
    ),
}


@pytest.mark.parametrize("name", PROGRAMS)
def test_program(name: str, tmp_path: Path) -> None:
    text, printed, panics = PROGRAMS[name]
    (tmp_path / f"{name}.mpl").write_text(text)
    command = [sys.executable, "-m", "meshc", "run", f"{name}.mpl"]
    done = subprocess.run(
        command, cwd=tmp_path, capture_output=True, text=True, timeout=60, check=True
    )
    assert done.stdout == printed
    assert done.stderr.splitlines() == [f"Mesh panic at {line}" for line in panics]
