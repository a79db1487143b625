"""Timeouts and untyped values in calls between Python and Mesh."""

from datetime import timedelta

import pytest

from meshrt.python.conversion.convert import Mismatch
from meshrt.python.conversion.marshalling import plain
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.values import NONE, Some


def test_timedelta_is_rounded_up_to_milliseconds() -> None:
    assert [to_timeout(timedelta(microseconds=n)) for n in (0, 1, 1000, 1001)] == [0, 1, 1, 2]


def test_float_timeout_is_rejected_with_the_unit() -> None:
    with pytest.raises(Mismatch, match="whole milliseconds"):
        to_timeout(5.0)


def test_values_inside_a_tuple_become_native() -> None:
    assert plain((Some(1), (NONE, 2))) == (1, (None, 2))
