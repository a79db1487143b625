"""The name of a store in messages."""

import pytest

from meshrt.durable.store.postgres.store import PostgresStore


@pytest.mark.parametrize(
    ("url", "location"),
    [
        ("postgres://ann:secret@db.example:5433/shop?password=secret", " at db.example:5433/shop"),
        ("postgresql://a,[::1]:5433/shop", " at a,[::1]:5433/shop"),
        ("postgres://ann:12/secret@db/shop", ""),
        ("postgres://ann:12/sec?ret@db/shop", ""),
        ("postgres://ann:se@cret@db/shop", ""),
        ("postgres://ann:secret/shop", ""),
        ("postgres://", ""),
    ],
)
def test_name_has_the_host_and_the_database_but_no_password(url: str, location: str) -> None:
    assert PostgresStore(url).name == f"the PostgreSQL store{location}"
