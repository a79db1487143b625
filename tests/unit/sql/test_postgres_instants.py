"""The DateTime parameters that PostgreSQL's inference would change. No server is needed."""

from meshrt.sql.parameters import instant_parameter
from meshrt.sql.postgres.instants import align_decimals, separate_uses, times_of_day
from meshrt.values.calendar.civil import from_microseconds

MIDNIGHT, LATER = instant_parameter(0), instant_parameter(1)


def test_only_a_time_of_day_outside_a_plain_insert_needs_a_description() -> None:
    parameters = [MIDNIGHT, LATER, str(LATER)]
    assert times_of_day("INSERT INTO t VALUES ($1, ($2) < current_date, $3)", parameters) == [1]
    assert times_of_day("INSERT INTO t VALUES ($1), ($2), ($3) RETURNING *", parameters) == []


def test_each_comparison_gets_its_own_parameter() -> None:
    sql = "SELECT a < $1 AND b < {} AND $1 IS NULL AND c = '= $1'"
    assert separate_uses(sql.format("$1"), [LATER]) == (sql.format("$2"), [LATER, LATER])


def test_missing_parameter_is_not_supplied() -> None:
    sql = "SELECT a < $1 AND b < $1 AND c < $2"
    assert separate_uses(sql, [LATER]) == (sql, [LATER])


def test_compared_datetimes_have_the_order_of_their_text() -> None:
    parameters = [MIDNIGHT, instant_parameter(from_microseconds(1)), MIDNIGHT]
    first, second, stored = align_decimals("UPDATE t SET a = $3 WHERE $1 < $2", parameters)
    assert first < second
    assert stored == MIDNIGHT
