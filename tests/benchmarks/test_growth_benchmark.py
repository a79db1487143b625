"""Smoke tests for `./scripts/bench growth`."""

import pytest

from scripts.benchmarks.growth import __main__ as growth


@pytest.mark.slow
@pytest.mark.parametrize("name", growth.TASKS)
def test_measurement_is_positive(name: str) -> None:
    assert growth.measure(name, 3) > 0


def test_table_shows_median_times_and_growth() -> None:
    lines = growth.table({"children": [(2.0, 3.0), (4.0, 4.0), (1.0, 5.0)]}, {"children": 1000})
    assert lines[1][1:] == ["1,000", "2.00", "4.00", "1.50"]


def test_command_rejects_zero_rounds() -> None:
    with pytest.raises(SystemExit) as ended:
        growth.main(["--rounds", "0"])
    assert ended.value.code == 2
