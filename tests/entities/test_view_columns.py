"""The columns of a view, through a compiled program on a real store."""

import os
from pathlib import Path

import pytest

from tests.store.stores import Store
from tests.support.forking import meshc

pytestmark = pytest.mark.slow

_PROGRAM = Path(__file__).with_name("views.mpl")
_COLUMNS = "key", '"group"', '"limit"', "ratio", "price", "placed"
_COMPUTED = "price * 1", 'lower("group")'
_SERVERS = [pytest.param(kind, marks=pytest.mark.external) for kind in ("postgres", "cockroach")]


@pytest.mark.parametrize("kind", ["sqlite", *_SERVERS])
def test_columns_are_exact_and_sort_and_compare_like_their_values(
    kind: str, request: pytest.FixtureRequest, tmp_path: Path
) -> None:
    store = Store(tmp_path / "store.db" if kind == "sqlite" else request.getfixturevalue(kind))
    result = meshc(["run", str(_PROGRAM)], tmp_path, os.environ | {"MESH_STORE": store.setting})
    expected = [f"{column} true true" for column in (*_COLUMNS, *_COMPUTED, "data")]
    assert result.stdout.splitlines() == [*expected, "2 3"], result.stderr
    if kind == "postgres":
        types = store.sql("""
            SELECT format_type(atttypid, NULL) FROM pg_attribute
            WHERE attrelid = '"order"'::regclass ORDER BY attnum LIMIT 8""")
        assert ", ".join(name for (name,) in types) == (
            "bigint, text, bigint, double precision, boolean, numeric, timestamp with time zone, "
            "bytea"
        )
