"""Very long or deep constructs compile, although they become deeply nested Python ASTs."""

import os
from pathlib import Path
from typing import Any

import pytest

from meshc.build.pipeline import CompilationFailed, compile_program
from meshc.discovery import discover
from tests.checked_build.launcher import CHECKED_MESHC
from tests.support import forking
from tests.support.tiers import sampled


def compiled(text: str, folder: Path) -> Any:
    program = folder / "long.mpl"
    program.write_text(text)
    return compile_program(discover(str(program)))[0]


def _main(body: str) -> str:
    return f'fn inc(n) = n + 1\nfn main() do\n  let x = 1\n  let s = "a"\n  {body}\nend\n'


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    sampled(
        [
            _main('println("${' + " + ".join(["x"] * 3000) + '}")'),
            _main("println(" + " <> ".join(["s"] * 3000) + ")"),
            _main('println("${' + " and ".join(["x == 1"] * 3000) + '}")'),
            _main('println("${x' + " |> inc" * 1000 + '}")'),
            _main(
                'println("${case x do\n'
                + "".join(f"    {i} -> {i}\n" for i in range(2000))
                + '    _ -> 0\n  end}")'
            ),
            "".join(f"fn f({i}) = {i}\n" for i in range(2000))
            + "fn f(_) = 0\nfn main() do f(1) end\n",
            _main(
                "if x == 0 do 0\n"
                + "".join(f"  else if x == {i} do 1\n" for i in range(400))
                + "end"
            ),
            _main("if true do\n" * 150 + "1\n" + "end\n" * 150),
            _main(
                "for n in 0..2 do\n" * 17
                + "[n].reduce(0, fn a, n -> a + " * 5
                + ("n" + " end)" * 5 + "\n" + "end\n" * 17)
            ),
        ],
        3,
    ),
    ids=["sum", "text", "and", "pipe", "case", "clauses", "else-if", "nested", "loops"],
)
def test_long_program_compiles(text: str, tmp_path: Path) -> None:
    compiled(text, tmp_path)


def test_long_case_selects_the_matching_arm(tmp_path: Path) -> None:
    arms = "".join(f'    {i} -> "v{i}"\n' for i in range(700))
    text = f'fn f(n) do\n  let t = case n do\n{arms}    _ -> "none"\n  end\n  t\nend\n'
    program = compiled(text + "fn main() do f(1) end\n", tmp_path)
    names: dict[str, Any] = {}
    exec(program.codes["mesh.main"], names)
    found = [names["f"](i) for i in (0, 149, 150, 151, 699, 700)]
    assert found == ["v0", "v149", "v150", "v151", "v699", "none"]


@pytest.mark.slow
def test_long_case_tries_the_guard_for_each_alternative(tmp_path: Path) -> None:
    arms = "".join(f"    (a, _) when a == {i} -> {i}\n" for i in range(200))
    arms += "    (a, b) | (b, a) when a > b -> a * 10 + b\n    (a, b) -> a - b\n"
    text = f"fn f(x :: Int, y :: Int) do\n  case (x, y) do\n{arms}  end\nend\n"
    program = compiled(text + "fn main() do f(1, 2) end\n", tmp_path)
    names: dict[str, Any] = {}
    exec(program.codes["mesh.main"], names)
    found = [names["f"](*pair) for pair in [(7, 9), (300, 201), (201, 300), (300, 300)]]
    assert found == [7, 3201, 3201, 0]


def test_code_that_python_cannot_compile_is_reported(tmp_path: Path) -> None:
    # Python allows about 20 nested blocks, and newer versions up to 40.
    loops = "for n in 0..2 do\n" * 45 + "inc(n)\n" + "end\n" * 45
    with pytest.raises(CompilationFailed) as failure:
        compiled(_main(loops + "()"), tmp_path)
    assert "nested too deeply" in failure.value.diagnostics[0].message


def _many_literals(count: int) -> str:
    """Return a program that matches `count` Ints, Strings, Atoms and clauses."""

    def lines(template: str) -> str:
        return "\n".join(template.format(n=n, triple=3 * n) for n in range(count))

    return f"""
fn number(n :: Int) -> Int do
  case n do
{lines("    {triple} -> {n}")}
    n when n > 4000 -> -2
    _ -> -1
  end
end

fn word(s :: String) -> String do
  let found = case s do
{lines('    "w{n}" -> s <> " is {n}"')}
    _ -> "unknown"
  end
  found
end

fn atom(a :: Atom) -> Int do
  case a do
{lines("    :a{n} -> {n}")}
    _ -> -1
  end
end

{lines('fn clause({n}) = "{n}!"')}
fn clause(n) when n < 0 = "negative"
fn clause(_) = "more"
"""


_PRINT_MATCHES = """
fn main() do
  println("${number(0)} ${number(3597)} ${number(1)} ${number(5000)} ${number(-3)}")
  println("${word("w0")}, ${word("w1199")}, ${word("w1200")}")
  println("${atom(:a7)} ${atom(:a1199)} ${atom(:b)}")
  println("${clause(0)} ${clause(1199)} ${clause(-1)} ${clause(1200)}")
end
"""


@pytest.mark.slow
@pytest.mark.parametrize("meshc", [forking.MESHC, CHECKED_MESHC], ids=["optimized", "checked"])
def test_match_with_1200_literals_selects_the_right_arm(meshc: list[str], tmp_path: Path) -> None:
    (tmp_path / "many.mpl").write_text(_many_literals(1200) + _PRINT_MATCHES)
    result = forking.meshc(
        ["run", "many.mpl"], tmp_path, os.environ | forking.NO_CACHE, launcher=meshc
    )
    assert (result.returncode, result.stderr) == (0, "")
    assert result.stdout.splitlines() == [
        "0 1199 -1 -2 -1",
        "w0 is 0, w1199 is 1199, unknown",
        "7 1199 -1",
        "0! 1199! negative more",
    ]
