"""The slots of cron schedules, also when the clocks change."""

from datetime import datetime
from itertools import pairwise

import pytest

from meshrt.values.calendar import cron

BERLIN = "Europe/Berlin"


def ms(utc: str) -> int:
    return int(datetime.fromisoformat(f"{utc}Z").timestamp()) * 1000


# In 2024, Berlin skipped 02:00 to 03:00 on March 31, and repeated that hour on October 27.
@pytest.mark.parametrize(
    ("expression", "zone", "slots"),
    [
        ("0 14 * * *", "UTC", ["02-28T14:00", "02-29T14:00", "03-01T14:00"]),
        ("*/20 * * * * *", "UTC", ["01-01T00:00:40", "01-01T00:01:00", "01-01T00:01:20"]),
        ("0 14 * * *", BERLIN, ["03-30T13:00", "03-31T12:00", "04-01T12:00"]),
        ("30 2 * * *", BERLIN, ["03-30T01:30", "03-31T01:00", "04-01T00:30"]),
        ("15,45 2,3 * * *", BERLIN, ["03-30T02:45", "03-31T01:00", "03-31T01:15", "03-31T01:45"]),
        ("30 2 * * *", BERLIN, ["10-26T00:30", "10-27T00:30", "10-28T01:30"]),
        ("15,45 2 * * *", BERLIN, ["10-27T00:15", "10-27T00:45", "10-28T01:15"]),
        ("30 * * * *", BERLIN, ["10-26T23:30", "10-27T00:30", "10-27T01:30", "10-27T02:30"]),
        ("30 * * * *", BERLIN, ["03-31T00:30", "03-31T01:30", "03-31T02:30"]),
    ],
)
def test_every_instant_lies_between_its_latest_and_its_next_slot(
    expression: str, zone: str, slots: list[str]
) -> None:
    instants = [ms(f"2024-{slot}") for slot in slots]
    for slot, following in pairwise(instants):
        for now in (slot + 1, following - 1, *range(slot, following, 25 * 60_000)):
            assert cron.latest_slot(expression, zone, now) == slot
            assert cron.next_slot(expression, zone, now) == following


@pytest.mark.parametrize(
    ("expression", "zone", "option"),
    [
        ("", "UTC", "cron"),
        ("0 0 30 2 *", "UTC", "cron"),
        ("0 0 */30 2 1#5", BERLIN, "cron"),
        ("*/15 3 * * *", "Australia/Lord_Howe", "cron"),
        ("0 0 * * *", "Europe", "zone"),
        ("0 0 * * *", "../etc", "zone"),
    ],
)
def test_check_names_the_invalid_option(expression: str, zone: str, option: str) -> None:
    with pytest.raises(cron.CronError) as failure:
        cron.check(expression, zone)
    assert failure.value.option == option
