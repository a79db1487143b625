"""Test vectors for `Csv`, `Path`, `Env.options` and `Json`.

Each vector is an expression, with a type annotation where one is needed, and its printed output.
"""

import os
import sys
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

VECTORS = r"""
Csv.parse("a,\"b,\"\"c\"\"\"\n1,\n")                      | Ok([[a, b,"c"], [1, ]])
Path.join("data/", "/a.csv")                            | data/a.csv
Path.dirname("a.csv")                                   | .
Path.extension("x/a.tar.gz")                            | .gz
Env.options(["--port", "80", "-v", "a.txt"], ["port=", "v"]) | Ok((%{port => 80, v => true}, [a.txt]))
"""  # noqa: E501 (one vector per line)

WANTED = r"""
List<Int>!String | Json.decode("[1, 2]")                            | Ok([1, 2])
Int?             | Json.find("{\"a\":[{\"b\":5}]}", "/a/0/b")       | Some(5)
String?          | Json.find("{\"a/b\":\"x\"}", "/a~1b")            | Some(x)
"""


def test_expressions_print_the_expected_output(tmp_path: Path) -> None:
    rows = [row.rsplit(" | ", 1) for row in VECTORS.strip().splitlines()]
    lines = [f'println("${{{expression.strip()}}}")' for expression, _ in rows]
    outputs = [output.strip() for _, output in rows]
    for row in WANTED.strip().splitlines():
        type_, expression, output = row.split(" | ")
        lines += [f"let value :: {type_.strip()} = {expression.strip()}", 'println("${value}")']
        outputs.append(output.strip())
    path = tmp_path / "vectors.mpl"
    path.write_text("fn main() do\n  " + "\n  ".join(lines) + "\nend\n")
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        env={**os.environ, "XDG_CACHE_HOME": str(tmp_path / "cache")},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.stderr == ""
    assert done.stdout.splitlines() == outputs
