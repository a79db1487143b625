"""Tests of typed parameters on a PostgreSQL server."""

from __future__ import annotations

from typing import Any

import pytest

from meshrt.sql.parameters import to_parameter
from meshrt.std import repo
from meshrt.values import Err
from tests.unit.sql.pools import row
from tests.unit.sql.postgres_calls import InProcess, opened

pytestmark = pytest.mark.external


def test_prepared_statement_is_used_only_for_its_types(
    postgres: str, in_process: InProcess
) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        less = []
        for type_name in ["Int"] * 8 + ["String"] * 8:
            values = [to_parameter(n if type_name == "Int" else str(n), type_name) for n in (9, 10)]
            less.append((yield from db.query(me, "SELECT $1 < $2 AS b", values))._0[0]["b"])
        sql = "SELECT parameter_types FROM pg_prepared_statements WHERE custom_plans > 0"
        return less, (yield from db.query(me, sql, []))._0[0]["parameter_types"]

    assert in_process(main) == (["t"] * 8 + ["f"] * 8, "{integer,integer}")


def test_repo_does_not_round_a_float(postgres: str, in_process: InProcess) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from db.execute(me, "CREATE TABLE t (n INTEGER)", [])
        return (yield from repo.insert(me, db, "t", row(n=to_parameter(1.5, "Float"))))

    assert isinstance(in_process(main), Err)
