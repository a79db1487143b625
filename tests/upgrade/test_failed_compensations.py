"""Mesh 0.6.0 continued after a compensation that returned `Err`. Such runs must still finish."""

import json
from pathlib import Path

import pytest

from tests.store.stores import Store
from tests.support import forking
from tests.upgrade.stores import STORES, restore

pytestmark = pytest.mark.slow

REFUNDS = str(STORES / "0.6.0" / "refunds")


def test_only_a_new_run_blocks_at_a_failed_compensation(tmp_path: Path) -> None:
    restore("0.6.0/refunds-", store := Store(tmp_path / "store.db"))

    def meshc(*command: str, **variables: str) -> str:
        done = forking.meshc([*command], tmp_path, store.environment | variables)
        assert done.returncode == 0, done.stderr
        return done.stdout

    meshc("workflows", "check", REFUNDS)
    assert meshc("run", REFUNDS) == "release old\nOk(Err(not shipped))\n"

    error = 'a compensation returned Err("the provider is down")'
    assert meshc("run", REFUNDS, RUN="new") == f"refund new\nErr(Blocked({error}))\n"
    report = json.loads(meshc("workflows", "show", "order", "new", "--json"))
    assert (report["status"], report["error"], report["compensating"]) == ("blocked", error, True)
    assert [(row["operation"], row["error"]) for row in report["journal"]] == [
        ("step refund", None),
        ("compensation", error),
    ]
    meshc("workflows", "check", REFUNDS)
    output = meshc("run", REFUNDS, RUN="new", PROVIDER="up")
    assert output == "refund new\nrelease new\nOk(Err(not shipped))\n"
    assert store.verify(Path(REFUNDS))["findings"] == []
