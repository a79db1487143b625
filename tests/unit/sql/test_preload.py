"""Tests for `Repo.preload`, which nests associated rows using one query per association."""

from typing import Any

import pytest

from meshrt.sql.row_decoding import loaded_column
from meshrt.std import repo
from meshrt.values import Err, List, Map, Ok, Panic
from tests.unit.sql.pools import RecordingPool, SqlitePool, finished, row

METADATA = (
    "has_many:posts:Post:user_id:posts",
    "has_one:profile:Profile:user_id:profiles",
    "has_many:comments:Comment:user_id:comments",
    "has_many:comments:Comment:post_id:comments",
    "belongs_to:user:User:user_id:users",
)


def database() -> SqlitePool:
    return SqlitePool(
        "CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT)",
        "CREATE TABLE profiles (id INTEGER PRIMARY KEY, user_id INTEGER, town TEXT)",
        "CREATE TABLE posts (id INTEGER PRIMARY KEY, user_id INTEGER, title TEXT)",
        "CREATE TABLE comments (id INTEGER PRIMARY KEY, user_id INTEGER, post_id INTEGER)",
        "INSERT INTO users VALUES (1, 'Ada'), (2, 'Bob')",
        "INSERT INTO profiles VALUES (1, 1, 'Rome')",
        "INSERT INTO posts VALUES (1, 1, 'Tea'), (2, 1, 'Salt'), (3, NULL, 'Lost')",
        "INSERT INTO comments VALUES (7, 2, 1), (8, 1, 1)",
    )


def load(pool: Any, rows: Any, *paths: str) -> Any:
    return finished(repo.preload(None, pool, rows, List.of(*paths), List.of(*METADATA)))


def all_of(pool: SqlitePool, table: str) -> Any:
    return finished(pool.query(None, f"SELECT * FROM {table}", []))._0


def test_has_many_and_has_one_are_loaded() -> None:
    pool = database()
    ada, bob = load(pool, all_of(pool, "users"), "profile", "posts")._0
    assert [*ada.keys()] == ["id", "name", "profile", "posts"]
    assert [post.get("title") for post in ada.get("posts")] == ["Tea", "Salt"]
    assert ada.get("profile") == row(id="1", user_id="1", town="Rome")
    assert (bob.get("posts"), bob.get("profile")) == (List.of(), Map())


def test_belongs_to_with_a_null_key_loads_an_empty_row() -> None:
    pool = database()
    tea, _, lost = load(pool, all_of(pool, "posts"), "user")._0
    assert tea.get("user") == row(id="1", name="Ada")
    assert lost.get("user") == Map()


def test_nested_paths_load_in_any_order() -> None:
    pool = database()
    paths = ("posts.comments.user", "posts.comments", "posts")
    ada, bob = load(pool, all_of(pool, "users"), *paths)._0
    tea, salt = ada.get("posts")
    assert [comment.get("user").get("name") for comment in tea.get("comments")] == ["Bob", "Ada"]
    assert salt.get("comments") == List.of()
    assert bob.get("posts") == List.of()


def test_each_association_needs_one_query() -> None:
    pool = RecordingPool()
    rows = List.of(row(id="1", user_id="5"), row(id="2", user_id="5"), row(id="3", user_id=""))
    load(pool, rows, "posts", "user", "posts.comments")
    assert pool.recorded == [
        ('SELECT * FROM "posts" WHERE "user_id" IN ($1, $2, $3)', ["1", "2", "3"]),
        ('SELECT * FROM "users" WHERE "id" IN ($1)', ["5"]),
    ]


def test_no_query_runs_without_parent_rows() -> None:
    pool = RecordingPool()
    assert load(pool, List.of(), "posts") == Ok(List.of())
    without_posts = List.of(row(id="1"))
    assert load(pool, without_posts, "posts.comments") == Ok(without_posts)
    assert pool.recorded == []


@pytest.mark.parametrize(
    ("path", "message"),
    [
        (
            "pets",
            "Repo.preload: unknown association 'pets' -- check that the relationship metadata "
            "includes this association",
        ),
        ("pets.toys", "Repo.preload: unknown parent association 'pets' in nested path"),
    ],
)
def test_unknown_association_is_an_error(path: str, message: str) -> None:
    assert load(RecordingPool(), List.of(row(id="1")), path) == Err(message)


@pytest.mark.parametrize(("path", "column"), [("posts", "id"), ("user", "user_id")])
def test_key_that_was_not_selected_is_an_error(path, column):
    message = f"Repo.preload: '{path}' needs the column {column}; select it"
    assert load(RecordingPool(), List.of(row(name="Ada")), path) == Err(message)


def test_empty_blob_is_a_key():
    pool = SqlitePool(
        "CREATE TABLE users (id BLOB)",
        "CREATE TABLE posts (user_id BLOB, title TEXT)",
        "INSERT INTO users VALUES (x'')",
        "INSERT INTO posts VALUES (x'', 'Tea'), (NULL, 'Lost')",
    )
    [user] = load(pool, all_of(pool, "users"), "posts")._0
    assert [post.get("title") for post in user.get("posts")] == ["Tea"]


def test_database_error_is_propagated() -> None:
    assert load(RecordingPool(Err("gone")), List.of(row(id="1")), "posts") == Err("gone")


COLUMNS = Map.from_pairs(
    [("name", "Ada"), ("one", row(a="1")), ("many", List.of(row(a="1"))), ("none", List.of())]
)


@pytest.mark.parametrize(
    ("name", "shape"),
    [
        ("name", ("String",)),
        ("one", ("Map", "String")),
        ("one", ("Map", "Any")),
        ("many", ("List", "Map", "String")),
        ("many", ("List", "Any")),
        ("none", ("List", "String")),
    ],
)
def test_column_of_the_expected_type_is_returned(name: str, shape: tuple[str, ...]) -> None:
    assert loaded_column(COLUMNS, name, shape) == COLUMNS.get(name)


@pytest.mark.parametrize(
    ("name", "shape", "message"),
    [
        ("name", ("List", "Any"), "Map.get: name is not a List<Any>"),
        ("one", ("String",), "Map.get: one is not a String"),
        ("many", ("List", "String"), "Map.get: many is not a List<String>"),
        ("many", ("Map", "String"), "Map.get: many is not a Map<String, String>"),
        ("pets", ("String",), "Map.get: key not found: pets (`get_or` takes a default)"),
    ],
)
def test_missing_or_mistyped_column_panics(name: str, shape: tuple[str, ...], message: str) -> None:
    with pytest.raises(Panic) as failure:
        loaded_column(COLUMNS, name, shape)
    assert failure.value.message == message
