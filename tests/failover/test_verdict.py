"""Tests that the verdict detects what it should, and that the configuration fits the timeouts."""

import pytest
import yaml

from meshrt.durable.entities.definition import CALL_TIMEOUT
from meshrt.std.singleton import _GET_TIMEOUT
from meshrt.system.settings import QUERY_TIMEOUT_MS
from tests.docs.code_blocks import ROOT
from tests.entities.history import Call
from tests.failover.verdict import Outage, delay, outages, violations
from tests.workflows.provider import ACCEPTED, Request

CONFIGURATION = (ROOT / "samples" / "patroni" / "patroni.yml").read_text()

RESULTS = {"a": "Ok(Ok(Ok(first-a second-a)))"}


def call(started: float = 0, ended: float | None = 1, error: str | None = None) -> Call:
    return Call("n1/0", "n1", "write", "k0", started, ended, error=error)


def log(*actions: str) -> list[Request]:
    return [Request(action, "a", action, "n1", ACCEPTED, True, 0) for action in actions]


def kinds(found: list[str]) -> list[str]:
    return [line.partition(":")[0] for line in found]


@pytest.mark.parametrize(
    ("actions", "expected"),
    [
        (("first", "second"), []),
        (("first", "first", "second"), ["repeated step"]),
        (("first",), ["lost step"]),
    ],
)
def test_each_step_must_run_once(actions: tuple[str, ...], expected: list[str]) -> None:
    assert kinds(violations([call()], RESULTS, log(*actions))) == expected


def test_failed_calls_and_runs_are_violations() -> None:
    calls = [call(error="Timeout"), call(ended=None)]
    found = violations(calls, {"a": "Ok(Err(NotFound))"}, log("first", "second"))
    assert kinds(found) == ["failed write", "failed write", "failed run"]


def test_delay_is_the_wait_outside_of_the_outages() -> None:
    gaps = outages([0.0, 0.25, 20.25, 20.5, 0.125, 22.5])
    assert gaps == [Outage(0.25, 20.25), Outage(20.5, 22.5)]
    assert delay([call(1, 20.5)], gaps) == 0.25
    assert delay([call(1, 20.5), call(0, 26.5)], gaps) == 4.5
    assert delay([call(30, 35)], gaps) == 5


def test_default_timeouts_outlast_a_failover() -> None:
    settings = yaml.safe_load(CONFIGURATION)["bootstrap"]["dcs"]
    # Patroni would replace other values, and only log that.
    assert settings["ttl"] >= max(20, settings["loop_wait"] + 2 * settings["retry_timeout"])
    promotion, reconnection = 5, 3
    shortest = min(CALL_TIMEOUT, QUERY_TIMEOUT_MS.default, _GET_TIMEOUT) / 1000
    assert settings["ttl"] + promotion + reconnection < shortest
