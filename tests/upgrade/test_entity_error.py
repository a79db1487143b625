"""A program that follows the changelog reads each `EntityError` that Mesh 0.6.0 has stored."""

import re
from pathlib import Path
from subprocess import CompletedProcess

import pytest

from tests.store.stores import Store
from tests.support import forking
from tests.upgrade.stores import STORES, renew_request_ids, restore

pytestmark = pytest.mark.slow

# The file has another extension, because the current version does not compile it.
OLD_SOURCE = (STORES / "0.6.0/failures/main.mpl.txt").read_text()
CHANGELOG = Path(__file__).parents[2] / "docs/CHANGELOG.md"

FINISHED = """\
reply: Panicked(d)
states: Refused(e) true
cast: [Noted(Panicked("h"))]
run: Ok([Panicked(a), Refused(b), Overloaded, Unavailable, Unknown, Panicked(broken), Refused(f), \
Panicked(g)])
"""


@pytest.fixture
def store(tmp_path: Path) -> Store:
    store = Store(tmp_path / "store.db")
    restore("0.6.0/failures/", store)
    renew_request_ids(store)
    return store


def run(source: str, store: Store, directory: Path) -> CompletedProcess[str]:
    (directory / "mesh.toml").write_text('[package]\nname = "failures"\nversion = "1.0.0"\n')
    (directory / "main.mpl").write_text(source)
    return forking.meshc(["run", "."], directory, store.environment)


def test_declared_type_opens_the_stored_values_and_replays(store: Store, tmp_path: Path) -> None:
    (declarations,) = re.findall(
        r'```mesh\n(@stored\("EntityError"\).*?)fn main', CHANGELOG.read_text(), re.DOTALL
    )
    source = OLD_SOURCE.replace("Entity.attempt", "attempt") + declarations
    # The run has passed the former text of `inspect` to a step, which needs another upgrade step.
    refused = run(source, store, tmp_path)
    assert (refused.stdout, refused.returncode) == ("", 1)
    assert "`step explain`, but this build passes other arguments" in refused.stderr
    done = run(source.replace("${inspect(failure)}", "${failure}"), store, tmp_path)
    assert (done.stdout, done.returncode) == (FINISHED, 0), done.stderr
    assert "[error]" not in done.stderr
    assert store.verify(tmp_path)["findings"] == []


def test_build_that_has_renamed_the_stored_type_is_refused(store: Store, tmp_path: Path) -> None:
    names = {
        "Entity.attempt": "Service.attempt",
        "EntityError": "CallError",
        "Panicked": "Crashed",
        "Unavailable": "NoProcess",
        "Unknown": "Timeout",
    }
    done = run(re.sub("|".join(names), lambda name: names[name[0]], OLD_SOURCE), store, tmp_path)
    assert (done.stdout, done.returncode) == ("", 1)
    assert "EntityError" in done.stderr
