"""The verdict on a new node whose `resume` panics."""

from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.cluster.sharding import trial
from meshrt.cluster.sharding.trial import PATIENCE, Trial
from meshrt.process.observe.health import NotReady


class Key:
    title = 'Room("red")'


def test_node_fails_once_resume_has_kept_panicking_but_can_still_recover(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    clock = [100.0]
    monkeypatch.setattr(trial, "monotonic", lambda: clock[0])
    cluster = SimpleNamespace(sessions=SimpleNamespace(all=list))
    node: Any = SimpleNamespace(cluster=cluster, reason_for_isolation=str)
    agreement: Any = SimpleNamespace(peers={}, is_settled=True, opened_level=None)
    verdict, key = Trial(node, agreement, lambda: None), Key()
    verdict.update_level()
    verdict.await_key(key)
    reason = '`resume` of Room("red") has panicked: no database. Its requests wait'
    for is_final in (False, False, True):
        verdict.on_resume_failed(key, "no database")
        assert verdict.evaluate([], "") == NotReady(reason, is_final)
        clock[0] += PATIENCE / 2
    verdict.on_resumed(key)
    assert verdict.evaluate([], "") is None
