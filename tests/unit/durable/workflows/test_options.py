"""The options of a start: their limits, and the starts that repeat an earlier one."""

from functools import partial
from typing import Any

import pytest

from meshrt.cluster.wire import statuses
from meshrt.values import Ok, Panic
from tests.unit.durable.workflows.program import HOUR, Program, receive, start_with


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"priority": -1}, "`priority` must be from 0 to 1000000, but it is -1"),
        ({"priority": 1_000_001}, "`priority` must be from 0 to 1000000"),
        ({"delay": -1}, "`delay` must be from 0"),
        ({"delay": 2**63 - 1}, "`delay` must be from 0"),
        ({"tags": {str(number): "" for number in range(17)}}, "at most 16 tags"),
        ({"tags": {"": "a"}}, "must not be empty"),
        ({"tags": {"a=b": "c"}}, "or contain `=`"),
        ({"tags": {"é" * 33: ""}}, "has 66 bytes, but the limit is 64"),
        ({"tags": {"a": "x" * 257}}, "the tag `a` has 257 bytes"),
        ({"tags": {"a": "\0"}}, "NUL"),
        ({"tags": {"a": "\ud800"}}, "not valid Unicode"),
    ],
)
def test_invalid_option_panics_before_any_request(
    program: Program, options: dict[str, Any], message: str
) -> None:
    with pytest.raises(Panic, match=message):
        program.call(start_with(**options), "a", program.workflow(int))
    assert program.requests == []


def test_repeated_start_keeps_the_first_options(program: Program) -> None:
    workflow = program.workflow(receive)
    for priority in (1, 2):
        program.do(start_with(priority=priority), "a", workflow)
    assert program.handle(workflow).record.start.priority == 1


def test_new_build_repeats_the_start_of_a_child_with_other_options(program: Program) -> None:
    child = program.workflow(receive, name="child")
    parent = program.run(receive, partial(start_with(priority=1), "c", child), int)
    program.fail("start", statuses.UNKNOWN, is_applied=True)
    parent.signal()
    assert parent.state == "retrying"
    program.workflow(receive, partial(start_with(priority=2, tags={"a": "b"}), "c", child), int)
    program.advance(HOUR)
    assert parent.result == Ok(0)
    assert program.handle(child, "c").record.start.priority == 1
