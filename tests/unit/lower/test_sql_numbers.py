"""A number becomes a String only where Mesh code could see the parameter."""

import ast

import pytest

from tests.support.emitted_code import emitted_module


@pytest.mark.parametrize(
    ("call", "conversions"),
    [
        ('Pool.query(pool, "", [n, 1.5, "a"])', 0),
        ('Repo.update(pool, "t", n, %{"x" => 1.5})', 0),
        ('Pool.query(pool, "", [true, Some(n), [n], DateTime.utc_now()])', 4),
        ('Pool.query(pool, "", [Sql.value(n)])', 1),
        ('Pool.query(pool, "", List.append([n], 2))', 1),
        ('Repo.all(pool, Query.from("t") |> Query.where(:x, n))', 1),
    ],
)
def test_number_reaches_the_driver_unconverted(call: str, conversions: int) -> None:
    module = emitted_module(f"pub fn run(pool :: PoolHandle, n :: Int) = {call}\n")
    assert ast.unparse(module).count("to_parameter(") == conversions
