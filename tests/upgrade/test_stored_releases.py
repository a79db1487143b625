"""The current version must finish the work in the store of each release since 0.5.0."""

import signal
from pathlib import Path

import pytest

from tests.store.stores import Store
from tests.support import forking
from tests.upgrade.depot_nodes import CRATE, FINISHED, STORED_TOKEN, Depot, meshc
from tests.upgrade.stores import STORES, renew_request_ids, restore

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("release", ["0.5.0", "0.6.0"])
def test_work_in_flight_finishes_once(release: str, store: Store, tmp_path: Path) -> None:
    restore(f"{release}/", store)
    program = STORES / release / "orders"
    done = forking.meshc(["run", str(program)], tmp_path, store.environment)
    assert (done.stdout, done.returncode) == (FINISHED, 0), done.stderr
    assert "[error]" not in done.stderr
    assert store.verify(program)["findings"] == []


@pytest.mark.parametrize("stop", ["stopped", "killed"])
def test_requests_leases_and_clustered_work_continue(store: Store, stop: str) -> None:
    """Mesh 0.5.0 wrote these stores, and then got SIGTERM or SIGKILL.

    Its commands were `add ann a`, `add ann b`, `put`, `submit slow`, `lease`, `ship small` and
    `ship bulky`. The work `slow` and the step of `bulky` were still running.
    """
    restore(f"0.5.0/depot-{stop}-", store)
    renew_request_ids(store)
    assert meshc(store, "compat", ".").returncode == 0
    node = Depot(store)
    assert [node.ask(f"add ann {entry}") for entry in "bac"] == ["Ok(2)", "Ok(1)", "Ok(3)"]
    assert (node.ask("describe"), node.ask("size ann")) == (CRATE, "[3]")
    assert [node.ask(f"collect {parcel}") for parcel in ("small", "bulky")] == ["Ok(7)"] * 2
    assert node.ask("entries packed 2") == "[small, bulky]"
    assert node.ask("finished slow") == "completed"
    assert node.take_lease() > STORED_TOKEN
    assert "[error]" not in node.end(signal.SIGTERM)[2]
    assert meshc(store, "store", "verify").returncode == 0
