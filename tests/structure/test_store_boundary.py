"""All SQL of entities and workflows is in `meshrt.durable.store`."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

# Other code has SQL of its own, such as that of `Repo`, unless it imports the store.
USERS = ("meshrt/durable/entities/", "meshrt/durable/workflows/", "meshrt/durable/continuity/")

# Each pattern starts with a literal, which makes the search fast.
SQL = [
    re.compile(pattern)
    for pattern in (
        *("SELECT ", "INSERT ", "UPDATE ", "FROM ", "WHERE ", "ORDER BY", "LIMIT [0-9{$]"),
        *(" AND ", r" IN \(", " IS (?:NOT )?NULL", r"\$1\b", "postgres_url"),
        r"\.(?:select_records|select_durably|write_if|change_schema_if|look_up|view_dialect)\b",
        r"\.(?:CONTAINS|SKIP_LOCKED|sql_name|sql_columns)\b",
        r"store\._?(?:select|write|query|run|records|NOW)\b",
        r"snapshot\.query\b",
        r"transaction\.query\b",
        # The other names in these modules are parts of statements.
        r"store\.(?:tables|statements|schema) import "
        r"(?!(?:(?:SqlStore|Row|field_types)(?:, )?)+\n).*",
        r"store import .*\b(?:tables|statements|schema)\b",
    )
]


def violations(name: str, text: str) -> list[str]:
    """Return the parts of the file `name` that belong into the store."""
    found = re.findall(r"_mesh_store\w*", text)
    if name.startswith(USERS) or "meshrt.durable.store" in text:
        found += [match for pattern in SQL for match in pattern.findall(text)]
    return found


def test_only_the_store_has_its_tables_and_statements() -> None:
    found = {}
    for path in [*ROOT.glob("meshc/**/*.py"), *ROOT.glob("meshrt/**/*.py")]:
        name = path.as_posix().removeprefix(f"{ROOT.as_posix()}/")
        if not name.startswith("meshrt/durable/store/") and (
            parts := violations(name, path.read_text())
        ):
            found[name] = parts
    assert found == {}, "Add a function to meshrt.durable.store.queries instead"


@pytest.mark.parametrize(
    "line",
    [
        'table = "_mesh_store_runs"',
        'condition = "state IS NOT NULL"',
        "rows = yield partial(self._store.select, sql)",
        "from meshrt.durable.store.tables import SqlStore, LIFE",
        "if postgres_url(setting): pass",
    ],
)
def test_planted_sql_is_found(line: str) -> None:
    assert violations("meshrt/durable/workflows/storage/queries.py", f"{line}\n")
