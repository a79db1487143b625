"""Random queries and writes have the same results in SQLite and PostgreSQL.

The default tier has no PostgreSQL. Its reference is SQLite with literals in place of parameters.
"""

from collections.abc import Container, Generator, Iterator
from typing import Any

import pytest

from meshrt.program.startup import run
from meshrt.sql.pool import open_pool
from meshrt.std import repo
from meshrt.values import Err, List, display
from tests.properties.sql_statements import (
    EVERYTHING,
    Statement,
    Statements,
    create_table,
    normalized,
)
from tests.support import tiers

_WRITES = (repo.insert, repo.update_where, repo.update_where_expr)


def statements(seed: int, style: str) -> Iterator[Statement]:
    generator = Statements(seed, style)
    for _ in range(12):
        yield generator.insert()
    yield repo.execute_raw, ("INSERT INTO others SELECT * FROM items", List.of())
    for _ in range(100):
        yield (statement := generator.next())
        if statement[0] not in (repo.all_, repo.count, repo.exists):
            yield EVERYTHING
        if statement[0] is repo.delete_where:
            yield from (generator.insert() for _ in range(6))


def results(url: str, seed: int, style: str, skipped: Container[int] = ()) -> list[Any]:
    """Run the statements of a seed on new tables, and return each with its result."""
    found = []

    def main(me: Any) -> Generator[Any, Any]:
        pool = (yield from open_pool(me, url, 1, 1, 30_000))._0
        for name in ("items", "others"):
            yield from pool.execute(me, create_table(name, pool.dialect), [])
        for at, (function, arguments) in enumerate(statements(seed, style)):
            if at in skipped:
                continue
            result = yield from function(me, pool, *arguments)
            # These return one of the rows. The next query of the whole table checks the write.
            value = result if isinstance(result, Err) or function not in _WRITES else None
            text = " ".join(map(display, arguments))
            found.append((found[-1][0] if arguments is EVERYTHING[1] else text, normalized(value)))
        pool.close()

    assert run(main) == 0
    return found


def _is_type_error(result: Any) -> bool:
    return isinstance(result, Err) and result._0.startswith(("42P08", "42P18", "42725"))


def assert_same(seed: int, style: str, reference: list[Any]) -> None:
    # PostgreSQL cannot infer the type of every String parameter.
    skipped = {at for at, (_, result) in enumerate(reference) if _is_type_error(result)}
    assert len(skipped) <= 10
    reference = [each for at, each in enumerate(reference) if at not in skipped]
    actual = results("sqlite::memory:", seed, style, skipped)
    for (statement, result), (_, expected) in zip(actual, reference, strict=True):
        assert result == expected, statement
        assert not isinstance(result, Err) or "no rows matched" in result._0, statement


@pytest.mark.slow
@pytest.mark.parametrize("seed", tiers.sampled_seeds(range(48), 48))
def test_parameters_have_the_effect_of_literals(seed: int) -> None:
    reference = results("sqlite::memory:", seed, "literals")
    for style in ("strings", "typed"):
        assert_same(seed, style, reference)


@pytest.mark.external
@pytest.mark.parametrize("style", ["strings", "typed"])
@pytest.mark.parametrize("seed", tiers.sampled_seeds(range(48), 16))
def test_sqlite_has_the_results_of_postgresql(postgres: str, seed: int, style: str) -> None:
    assert_same(seed, style, results(postgres, seed, style))
