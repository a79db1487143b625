"""The Python calls and SQL statements of the main operations stay close to their records.

Small additions to a hot path are lost in the noise of a benchmark, but they add up. Unlike times,
these counts are the same on every machine. `probe` defines them.
"""

from itertools import islice
from pathlib import Path

import pytest

from tests.operation_counts.programs import Counts, count_durable, count_messages

ROOM = 0.1

MESSAGES = {
    "local call": {"calls": 5, "statements": 0},
    "remote call, caller": {"calls": 107, "statements": 0},
    "remote call, server": {"calls": 97, "statements": 0},
    "HTTP request": {"calls": 74, "statements": 0},
}
SQLITE = {
    "entity call": {"calls": 352, "statements": 2, "commits": 1},
    "entity call, 64 callers": {"calls": 132, "statements": 65 / 64, "commits": 1 / 64},
    "workflow step": {"calls": 732, "statements": 3, "commits": 1},
    "run of 5 steps, 64 callers": {"calls": 3741, "statements": 966 / 64, "commits": 6 / 64},
    "queued job, 64 callers": {"calls": 3736, "statements": 1484 / 64, "commits": 5 / 64},
}
POSTGRES = {
    "entity call": {"calls": 420, "statements": 1, "commits": 1, "writes": 2},
    "entity call, 64 callers": {
        "calls": 142,
        "statements": 1 / 64,
        "commits": 1 / 64,
        "writes": 2 / 64,
    },
    "workflow step": {"calls": 838, "statements": 1, "commits": 1, "writes": 3},
    "run of 5 steps, 64 callers": {
        "calls": 3862,
        "statements": 7 / 64,
        "commits": 6 / 64,
        "writes": 20 / 64,
    },
    "queued job, 64 callers": {
        "calls": 3906,
        "statements": 8 / 64,
        "commits": 5 / 64,
        "writes": 25 / 64,
    },
}


def check(measured: dict[str, Counts], records: dict[str, dict[str, float]]) -> None:
    """Fail with a profile of each operation that has a count too far from its record."""
    assert measured.keys() == records.keys()
    lines = []
    for name, counts in measured.items():
        if counts.totals != pytest.approx(records[name], rel=ROOM):
            lines.append(f"{name}: counted {counts.totals}, but the record is {records[name]}")
            for text, count in (*counts.sql.items(), *islice(counts.functions.items(), 30)):
                lines.append(f"{count:8.2f}  {' '.join(text.split())[:150]}")
    if lines:
        lines.append(
            f"If a count has fallen, copy it into the records in {Path(__file__).name}. If it has "
            "risen, remove the new work, or raise the record and give the reason in the commit."
        )
        pytest.fail("\n".join(lines), pytrace=False)


@pytest.mark.slow
def test_service_calls_and_http_requests_match_their_records(tmp_path: Path) -> None:
    check(count_messages(tmp_path), MESSAGES)


@pytest.mark.slow
def test_entity_calls_and_steps_match_their_records_on_sqlite(tmp_path: Path) -> None:
    check(count_durable(tmp_path, "sqlite:store.db"), SQLITE)


@pytest.mark.external
def test_entity_calls_and_steps_match_their_records_on_postgresql(
    tmp_path: Path, postgres: str
) -> None:
    check(count_durable(tmp_path, postgres), POSTGRES)


@pytest.mark.parametrize("calls", [89, 111])
def test_count_outside_of_the_room_fails_with_a_profile(calls: int) -> None:
    counts = Counts({"calls": calls}, {"len": calls}, {})
    with pytest.raises(pytest.fail.Exception, match=f"{calls}.00  len"):
        check({"call": counts}, {"call": {"calls": 100}})
