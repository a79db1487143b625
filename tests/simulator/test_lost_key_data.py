"""Deployments of a build whose sharded service would silently start with default values."""

import pytest

from tests.simulator.running import project, traces
from tests.support.project_files import write_files
from tests.unit.durable.schema.programs import edited

FILE = "lost_key_data/deploy.test.mpl"

RENAME = "bids :: Int = 0", "offers :: Int = 0", "lot.bids", "lot.offers", "| bids:", "| offers:"
BUILDS = {
    ".renamed": RENAME,
    ".stored": (*RENAME, "offers ::", '@stored("bids") offers ::'),
    ".declared": (*RENAME, "offers ::", '@stored("offers") offers ::'),
    ".entity": ("@sharded", "@entity"),
}

LOGS = {
    "refused: a renamed field": (
        "field Lots.Bidding.bids appears to be renamed to offers in the keys of Lots.Lot on",
        'To keep the data, write `@stored("bids")` on `offers`',
        "so the two builds do not share that data",
    ),
    "refused: a former entity": (
        "Lots.Lot is a sharded service in this build, but an entity on",
        "To keep the data, restore `@entity`",
    ),
}


@pytest.mark.slow
def test_joining_node_is_refused_if_its_keys_would_lose_data() -> None:
    root = project(FILE)
    files = {name: (root / name).read_text() for name in ("lots.mpl", "main.mpl", "mesh.toml")}
    for name, edits in BUILDS.items():
        write_files(root / name, files | {"lots.mpl": edited(files["lots.mpl"], *edits)})
    for name, trace in traces(FILE, "--sim-seed", "0").items():
        text = " ".join(trace.split())
        expected = [line for start in LOGS if name.startswith(start) for line in LOGS[start]]
        assert ("cannot start" in text) == name.startswith("refused"), name
        assert [line for line in expected if line not in text] == [], name
