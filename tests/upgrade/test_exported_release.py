"""The upgrade from Mesh 0.4.0, with the exports and the stores that this release wrote."""

import re
import signal
from pathlib import Path

import pytest

from tests.store.stores import Store
from tests.upgrade.depot_nodes import CRATE, STORED_TOKEN, Depot, meshc, python_error
from tests.upgrade.stores import renew_request_ids, restore, unpack

pytestmark = pytest.mark.slow

REFUSAL = (
    "older version of Mesh .* `meshc store export store.jsonl` with Mesh 0.4.0"
    ".* `meshc store import store.jsonl` with this version"
)

COMMANDS = [
    *(f"entities {action}" for action in ("list", "failed", "views", "upgrade")),
    *(f"entities {action} --all --yes" for action in ("discard", "delete Main.Ledger")),
    *("entities show Main.Ledger ann", "entities retry --all", "entities set-package a --yes"),
    *(f"workflows {action}" for action in ("list", "queues", "schedules", "check .")),
    *(f"workflows {action} ship small" for action in ("show", "cancel", "resume")),
    *(f"workflows {action} ship" for action in ("pause", "unpause", "unschedule")),
    *("compat .", "store verify", "store export"),
]


def test_entities_continue_after_an_import(store: Store, tmp_path: Path) -> None:
    """The node was killed while it held the lease, and ran the cast `first` and the timer `due`.

    Its commands were `add ann a`, `add ann b`, `add gone a`, `close gone`, `put`, `send` and
    `lease`.
    """
    (tmp_path / "export").write_bytes(unpack("0.4.0/depot-entities.jsonl"))
    done = meshc(store, "store", "import", tmp_path / "export")
    assert done.returncode == 0 and "skipped" not in done.stderr, done.stderr
    renew_request_ids(store)
    new = Depot(store)
    assert [new.ask(f"size {key}") for key in ("ann", "gone")] == ["[2]", "[]"]
    if store.is_sqlite:
        # Mesh 0.4.0 wrote a `T`, so the view must have been filled again.
        assert store.sql("SELECT DISTINCT opened FROM size") == [("2026-01-02 03:04:05",)]
    assert [new.ask(f"add ann {entry}") for entry in "bac"] == ["Ok(2)", "Ok(1)", "Ok(3)"]
    assert (new.ask("put"), new.ask("describe")) == ("1", CRATE)
    assert new.ask("entries casts 2") == "[first, second]"
    assert new.ask("entries timers 1") == "[due]"
    assert "gone" not in new.ask("keys")
    assert new.take_lease() > STORED_TOKEN
    assert "[error]" not in new.end(signal.SIGTERM)[2]
    assert meshc(store, "store", "verify").returncode == 0


@pytest.mark.parametrize("store", ["sqlite"], indirect=True)
def test_runs_are_refused_or_skipped(store: Store, tmp_path: Path) -> None:
    """The node was killed while it ran the work `slow` and the step of `bulky`.

    Its commands were `submit slow`, `schedule`, `ship small` and `ship bulky`.
    """
    (tmp_path / "export").write_bytes(unpack("0.4.0/depot-runs.jsonl"))
    refused = meshc(store, "store", "import", tmp_path / "export")
    assert refused.returncode == 1 and not store.exists()
    skipped = meshc(store, "store", "import", tmp_path / "export", "--skip-runs")
    assert skipped.returncode == 0, skipped.stderr
    for text in (refused.stderr, skipped.stderr):
        assert re.search(r"runs of Main\.ship: \d \(bulky", text), text
        assert "keys of clustered work: 1 (slow)" in text and "limiters: 1 (Main.pack)" in text

    new = Depot(store)
    assert new.ask("entries packed 1") == "[small]"
    assert (new.ask("submit slow"), new.ask("finished slow")) == ("accepted", "completed")
    new.ask("ship bulky")
    assert new.ask("collect bulky") == "Ok(7)"
    later = new.ticks(len(new.ticks(0)) + 1)
    assert later[0] == "ticks/2027-01-09T16:46:56.000Z" and len(set(later)) == len(later)
    assert "[error]" not in new.end(signal.SIGTERM)[2]
    assert meshc(store, "store", "verify").returncode == 0


def test_old_store_is_refused_and_unchanged(store: Store) -> None:
    restore("0.4.0/depot-", store)
    before = store.contents()

    new = Depot(store)
    assert new.ask("add ann b").startswith("Err(")
    new.error(REFUSAL)
    new.end(signal.SIGTERM)
    assert re.search(REFUSAL, python_error(store))
    for command in COMMANDS:
        done = meshc(store, *command.split())
        assert done.returncode and re.search(REFUSAL, done.stderr), (command, done.stderr)
    assert store.contents() == before
