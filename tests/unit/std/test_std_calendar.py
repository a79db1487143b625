"""`DateTime`: calendar fields, format strings and time zones."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import datetime as dates
from meshrt.values import NONE, Atom, Err, Ok, Panic, Some
from meshrt.values.calendar.civil import FIRST, LAST
from meshrt.values.calendar.zones import names

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
INSTANTS = st.integers(FIRST, LAST)
ZONES = st.sampled_from(
    [
        "Europe/Berlin",
        "America/New_York",
        "Asia/Kolkata",
        "Australia/Lord_Howe",
        "UTC",
        "Africa/Monrovia",
    ]
)


def at(text: str) -> int:
    return dates.from_iso8601(text)._0  # type: ignore[no-any-return]


def python(instant: int) -> datetime:
    return EPOCH + timedelta(milliseconds=instant)


NOON = at("2024-02-09T13:05:07.089Z")


@pytest.mark.parametrize(
    ("pattern", "expected"),
    [
        ("%Y-%m-%dT%H:%M:%S.%LZ", "2024-02-09T13:05:07.089Z"),
        ("%-d.%-m.%y %-H:%M %f", "9.2.24 13:05 089000"),
        ("%A, %-d %B %Y", "Friday, 9 February 2024"),
        ("%a %b %j %-j", "Fri Feb 040 40"),
        ("%I:%M %p, %-I", "01:05 PM, 1"),
        ("%z %Z 100%%d %%%d", "+0000 UTC 100%d %09"),
        ("", ""),
        ("%-L %-f %-y", "89 89000 24"),
        ("é%S👍", "é07👍"),
    ],
)
def test_format(pattern: str, expected: str) -> None:
    assert dates.format_utc(NOON, pattern) == expected


def test_midnight_and_noon_are_12() -> None:
    hours = [dates.format_utc(hour * 3_600_000, "%I%p") for hour in (0, 1, 11, 12, 13, 23)]
    assert hours == ["12AM", "01AM", "11AM", "12PM", "01PM", "11PM"]


@pytest.mark.parametrize("pattern", ["%", "%Q", "%-", "%-a", "%-%", "%d %é", "%%%"])
def test_unknown_format_code_panics(pattern: str) -> None:
    with pytest.raises(Panic, match=r"^DateTime\.format: unknown code %"):
        dates.format_utc(0, pattern)
    with pytest.raises(Panic, match=r"^DateTime\.parse: unknown code %"):
        dates.parse("", pattern)
    assert dates.check_pattern(pattern) is not None


@given(st.datetimes(datetime(1000, 1, 1), datetime(9998, 1, 1), timezones=st.just(UTC)))
def test_format_and_fields_match_python(moment: datetime) -> None:
    instant = (moment - EPOCH) // timedelta(milliseconds=1)
    pattern = "%Y %m %d %H %M %S %y %j %I %p %a %A %b %B %z %Z %%"
    assert dates.format_utc(instant, pattern) == moment.strftime(pattern)
    fields = (dates.year, dates.month, dates.day, dates.hour, dates.minute, dates.second)
    assert tuple(field(instant) for field in fields) == moment.timetuple()[:6]
    assert dates.weekday(instant) == moment.isoweekday()


@given(
    INSTANTS,
    st.sampled_from(["%Y-%m-%dT%H:%M:%S.%L%z", "%-d %B %-Y, %-I:%M:%S %p %f", "%Y %j %H %M %S %L"]),
)
def test_format_and_parse_round_trip(instant: int, pattern: str) -> None:
    assert dates.parse(dates.format_utc(instant, pattern), pattern) == Ok(instant)
    assert dates.format_utc(instant, "%Y-%m-%dT%H:%M:%S.%LZ") == dates.to_iso8601(instant)


@given(INSTANTS, ZONES)
def test_local_times_round_trip(instant: int, zone: str) -> None:
    pattern = "%Y-%m-%d %H:%M:%S.%L %Z"
    text = dates.format_in_zone(instant, pattern, zone)
    assert dates.parse_in_zone(text, pattern, zone) == Ok(instant)


@given(st.integers(at("1900-01-01T00:00:00Z"), at("2200-01-01T00:00:00Z")), ZONES)
def test_zone_offsets_match_zoneinfo(instant: int, zone: str) -> None:
    there = python(instant).astimezone(ZoneInfo(zone))
    assert dates.format_in_zone(instant, "%H:%M:%S %z %Z", zone) == there.strftime("%H:%M:%S %z %Z")
    offset = there.utcoffset()
    assert offset is not None
    assert dates.offset(instant, zone) == Some(int(offset.total_seconds() / 60))


@pytest.mark.parametrize(
    ("text", "pattern", "expected"),
    [
        ("31.1.2024 8:05", "%d.%m.%Y %H:%M", "2024-01-31T08:05:00Z"),
        ("20240131", "%Y%m%d", "2024-01-31T00:00:00Z"),
        ("3 FEB 24", "%d %b %y", "2024-02-03T00:00:00Z"),
        ("69", "%y", "1969-01-01T00:00:00Z"),
        ("68", "%y", "2068-01-01T00:00:00Z"),
        ("12:30 am", "%I:%M %p", "1970-01-01T00:30:00Z"),
        ("12 PM", "%I %p", "1970-01-01T12:00:00Z"),
        ("1.5", "%S.%L", "1970-01-01T00:00:01.500Z"),
        ("1.123456", "%S.%f", "1970-01-01T00:00:01.123456Z"),
        ("5 ms", "%-L ms", "1970-01-01T00:00:00.005Z"),
        ("2024 366", "%Y %j", "2024-12-31T00:00:00Z"),
        ("08:00 +02:00", "%H:%M %z", "1970-01-01T06:00:00Z"),
        ("08:00 -0130", "%H:%M %z", "1970-01-01T09:30:00Z"),
        ("08:00Z", "%H:%M%z", "1970-01-01T08:00:00Z"),
        ("08:00 UTC", "%H:%M %Z", "1970-01-01T08:00:00Z"),
        ("23:59:60", "%H:%M:%S", "1970-01-02T00:00:00Z"),
        ("Monday 2024", "%A %Y", "2024-01-01T00:00:00Z"),
        ("-0044-03-15", "%Y-%m-%d", None),
        ("4.3.0026", "%d.%m.%Y", "0026-03-04T00:00:00Z"),
        ("4.3.26", "%d.%m.%-Y", "0026-03-04T00:00:00Z"),
        ("4Mar2026 0130055", "%d%b%Y %H%M%S%L", "2026-03-04T01:30:05.500Z"),
        ("100%", "100%%", "1970-01-01T00:00:00Z"),
    ],
)
def test_parse(text: str, pattern: str, expected: str | None) -> None:
    found = dates.parse(text, pattern)
    if expected is None:
        assert dates.to_iso8601(found._0) == "-0044-03-15T00:00:00.000Z"
    else:
        assert found == Ok(at(expected))


@pytest.mark.parametrize(
    ("text", "pattern", "reason"),
    [
        ("30.2.2024", "%d.%m.%Y", "no such date"),
        ("2023 366", "%Y %j", "no such date"),
        ("0", "%j", "no such date"),
        ("13", "%m", "no such date"),
        ("999999", "%Y", '"999999" is not of the form "%Y"'),
        (
            "3/26",
            "%m/%Y",
            '"3/26" is not of the form "%m/%Y": `%Y` needs 4 digits; use `%y` for a short year',
        ),
        (
            "-026",
            "%Y",
            '"-026" is not of the form "%Y": `%Y` needs 4 digits; use `%y` for a short year',
        ),
        ("3/4/2026", "%Y-%m-%d", '"3/4/2026" is not of the form "%Y-%m-%d"'),
        ("6", "%y", '"6" is not of the form "%y": `%y` needs 2 digits'),
        ("130", "%H%M", '"130" is not of the form "%H%M": `%M` needs 2 digits'),
        ("2026111", "%Y%m%d", '"2026111" is not of the form "%Y%m%d": `%d` needs 2 digits'),
        ("+999999", "%Y", "no such date"),
        ("24:00", "%H:%M", "no such time"),
        ("13 PM", "%I %p", "no such time"),
        ("61", "%S", "no such time"),
        ("02 PM", "%H %p", "the hour contradicts AM or PM; use `%I` for a 12-hour clock"),
        ("1.2", "%d.%m.", '"1.2" is not of the form "%d.%m."'),
        ("1.2.", "%d.%m", '"1.2." is not of the form "%d.%m"'),
        (" 1", "%d", '" 1" is not of the form "%d"'),
        ("٣", "%d", '"٣" is not of the form "%d"'),
        ("Mai", "%b", '"Mai" is not of the form "%b"'),
        ("+2", "%z", '"+2" is not of the form "%z"'),
        ("+0260", "%z", '"+0260" is not of the form "%z"'),
        ("", "%z", '"" is not of the form "%z"'),
        ("CET", "%Z", '"CET" is an ambiguous time zone abbreviation'),
    ],
)
def test_parse_rejects_invalid_input(text: str, pattern: str, reason: str) -> None:
    assert dates.parse(text, pattern) == Err(reason)


@given(st.text("0123 +-:.Z", max_size=12), st.text("%YmdHMSLfzZjIp:. ", max_size=8))
def test_parse_never_panics_on_arbitrary_input(text: str, pattern: str) -> None:
    if dates.check_pattern(pattern) is None:
        assert dates.parse(text, pattern).__class__ in (Ok, Err)


def test_parse_resolves_daylight_saving_gaps_and_overlaps() -> None:
    def there(text: str, pattern: str = "%Y-%m-%d %H:%M") -> str:
        found = dates.parse_in_zone(text, pattern, "Europe/Berlin")
        return dates.to_iso8601(found._0)[:16] if found.__class__ is Ok else str(found._0)

    assert there("2024-10-27 02:30") == "2024-10-27T00:30"
    assert there("2024-10-27 02:30 CET", "%Y-%m-%d %H:%M %Z") == "2024-10-27T01:30"
    assert there("2024-03-31 02:30") == "2024-03-31T01:30"
    assert there("2024-07-01 02:30 +0000", "%Y-%m-%d %H:%M %z") == "2024-07-01T02:30"
    assert (
        there("2024-07-01 CET", "%Y-%m-%d %Z")
        == '"CET" is not in effect in Europe/Berlin at that time'
    )


@pytest.mark.parametrize("zone", ["", "Berlin", "../etc/passwd", "Europe", "Europe/Berlin\0", "é"])
def test_unknown_zones_are_rejected(zone: str) -> None:
    assert dates.offset(0, zone) == NONE
    with pytest.raises(Panic, match=r"^DateTime\.format: unknown time zone"):
        dates.format_in_zone(0, "%H", zone)
    with pytest.raises(Panic, match=r"^DateTime\.parse: unknown time zone"):
        dates.parse_in_zone("1", "%H", zone)
    assert dates.check_zone(zone) is not None


def test_zone_database_is_available() -> None:
    assert {"Europe/Berlin", "Asia/Tokyo", "UTC"} <= set(names())
    assert dates.check_zone("Asia/Tokyo") is None


def test_new_validates_the_date() -> None:
    assert dates.new(2024, 2, 29) == Ok(at("2024-02-29T00:00:00Z"))
    for date in (
        (2023, 2, 29),
        (2024, 0, 1),
        (2024, 13, 1),
        (2024, 1, 0),
        (262143, 1, 1),
        (2**62, 1, 1),
    ):
        assert dates.new(*date) == Err("no such date")
    assert dates.new(-262143, 1, 1) == Ok(FIRST)


@given(INSTANTS, st.integers(-5000, 5000))
def test_add_months_clamps_to_the_end_of_the_month(instant: int, count: int) -> None:
    try:
        later = dates.add_months(instant, count)
    except Panic as panic:
        assert panic.message == "DateTime.add_months: result out of range"
        return
    months = [dates.year(each) * 12 + dates.month(each) for each in (instant, later)]
    assert months[1] - months[0] == count
    assert later % 86_400_000 == instant % 86_400_000
    if dates.day(later) != dates.day(instant):
        assert dates.day(later) < dates.day(instant)
        assert dates.day(later + 86_400_000) == 1


def test_truncate() -> None:
    begins = [dates.to_iso8601(dates.truncate(NOON, Atom(unit))) for unit in dates.UNITS]
    assert begins == [
        "2024-02-09T13:05:07.089Z",
        "2024-02-09T13:05:07.000Z",
        "2024-02-09T13:05:00.000Z",
        "2024-02-09T13:00:00.000Z",
        "2024-02-09T00:00:00.000Z",
        "2024-02-05T00:00:00.000Z",
    ]
    assert dates.truncate(-1, Atom("day")) == -86_400_000
    with pytest.raises(Panic, match="unknown unit"):
        dates.truncate(0, Atom("month"))


@given(INSTANTS)
def test_weeks_begin_on_mondays(instant: int) -> None:
    if instant > FIRST + 7 * 86_400_000:
        monday = dates.truncate(instant, Atom("week"))
        assert dates.weekday(monday) == 1
        assert 0 <= instant - monday < 7 * 86_400_000


@pytest.mark.parametrize(
    "text",
    [
        # `datetime.fromisoformat` accepts these.
        *("2024-03-10T24:00:00Z", "2024-W10-7T06:00:00Z", "20240310T060000Z", "2024-03-10T06:00Z"),
        *("2024-03-10_06:00:00Z", "2024-03-10T06:00:00,5Z", "2024-03-10T06:00:00+0100"),
        *("2024-03-10T06:00:00+01:00:00.5", "2024-03-10T06:00:00"),
        # Fields that are out of range.
        *("2023-02-29T06:00:00Z", "2024-03-10T06:00:61Z", "2024-03-10T06:00:00+01:60"),
        *("2024-03-10T06:00:00+00:00:60", "2024-03-10T06:00:00+24:00", "2024-03-10T06:00:00.Z"),
        *("-0100-02-29T06:00:00Z", "+262143-01-01T00:00:00Z", "-262143-01-01T00:00:00+00:01"),
        # Years in the wrong form.
        *("+2024-03-10T06:00:00Z", "-0000-03-10T06:00:00Z", "-001-03-10T06:00:00Z"),
        *("00000-03-10T06:00:00Z", "-1_00-03-10T06:00:00Z", " 10000-03-10T06:00:00Z", "", "-"),
        *("2024-03-1٣T06:00:00Z", "2024-03-10T06:00:00\ud800", f"2024-03-10T06:00:00.{'1' * 980}Z"),
    ],
    ids=lambda text: ascii(text[:32]),
)
def test_timestamp_outside_rfc_3339_is_rejected(text: str) -> None:
    assert dates.from_iso8601(text) == Err("invalid ISO 8601 datetime")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("2016-12-31t23:59:60.5z", "2017-01-01T00:00:00.000Z"),
        ("9999-12-31 23:59:60-01", "+10000-01-01T01:00:00.000Z"),
        ("0001-01-01T00:00:00+00:00:01", "0000-12-31T23:59:59.000Z"),
        ("0000-02-29T00:00:00.0000019Z", "0000-02-29T00:00:00.000001Z"),
        ("-000400-02-29T00:00:00.25Z", "-0400-02-29T00:00:00.250Z"),
    ],
)
def test_leap_seconds_and_distant_years_are_parsed(text: str, expected: str) -> None:
    assert dates.to_iso8601(dates.from_iso8601(text)._0) == expected
