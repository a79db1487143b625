"""Tests that a raw SQL fragment cannot affect the parameters or clauses that follow it."""

from typing import Any

import pytest

from meshrt.sql.fragment import render
from meshrt.std import query
from meshrt.values import Atom, List, Panic

T = query.from_("t")


@pytest.mark.parametrize("add", [query.where_raw, query.fragment])
@pytest.mark.parametrize(
    ("sql", "wanted", "given"),
    [("? < ?", 2, 1), ("a = $2", 2, 1), ("a = ?", 1, 0), ("a = ?", 1, 2), ("a -- ?", 0, 1)],
)
def test_wrong_parameter_count_panics(add: Any, sql: str, wanted: int, given: int) -> None:
    with pytest.raises(Panic, match=f"takes {wanted} parameters, but has {given}"):
        add(T, sql, List.of(*["1"] * given))


@pytest.mark.parametrize(
    "before",
    ["/* why? */", "-- it's $2?\n", "'--?' ||", "$$ ? -- $$ ||", "$q$ $$ $2 $q$ ||", "a$2 ||"],
)
def test_placeholders_in_comments_literals_and_names_are_ignored(before: str) -> None:
    asked = query.where_raw(T, f"{before} ? = 'x'", List.of("1"))
    assert render(asked.text()) == (f"SELECT * FROM \"t\" WHERE ({before} $1 = 'x')", ["1"])


each_raw_function = pytest.mark.parametrize(
    "add",
    [
        lambda sql: query.where_raw(T, sql, List.of()),
        lambda sql: query.fragment(T, sql, List.of()),
        lambda sql: query.select_raw(T, List.of(sql)),
        lambda sql: query.group_by_raw(T, sql),
        lambda sql: query.order_by_raw(T, sql),
        lambda sql: query.having(T, sql, "1"),
        lambda sql: query.join_(T, Atom("inner"), "u", sql),
        lambda sql: query.join_as(T, Atom("inner"), "u", "v", sql),
    ],
)


@each_raw_function
def test_comment_cannot_extend_past_its_fragment(add: Any) -> None:
    sql, _ = render(query.limit(add("a -- note"), 1).text())
    assert "a -- note\n" in sql
    with pytest.raises(Panic, match="comment is not closed"):
        add("a /* note")


@each_raw_function
@pytest.mark.parametrize("sql", ["a) OR (b", "(a", "a)", "(a -- )", "a = ')", 'a = "b'])
def test_parenthesis_or_quote_cannot_extend_past_its_fragment(add: Any, sql: str) -> None:
    with pytest.raises(Panic, match=r"parentheses are not balanced|quote is not closed"):
        add(sql)
    add("""(a = ')' /* ( */ AND "(" = `)`) -- it's (""")


def test_or_in_a_raw_condition_does_not_cancel_other_conditions() -> None:
    owned = query.where(T, Atom("a"), "x")
    either = query.where_raw(owned, "lower(b) = $1 or c = ?1", List.of("y"))
    assert render(either.where())[0] == ' WHERE "a" = $1 AND (lower(b) = $2 or c = $2)'


def test_or_in_having_does_not_cancel_other_conditions() -> None:
    groups = query.having(query.having(T, "min(a) >", "1"), "b OR max(a) <", "9")
    assert render(groups.text())[0].endswith("HAVING min(a) > $1 AND (b OR max(a) < $2)")


def test_fragment_cannot_continue_a_condition_with_or() -> None:
    for sql in ("OR b", "AND b /* c */ or c"):
        with pytest.raises(Panic, match="would cancel the conditions"):
            query.fragment(T, sql, List.of())
    for sql in ("AND (b OR c)", "UNION SELECT * FROM u WHERE b OR c", "AND b = 'or'"):
        query.fragment(T, sql, List.of())
