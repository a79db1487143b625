"""Execution of the program under either attribute, with `meshc test`."""

import json
import re
import shutil
import tempfile
from collections import Counter
from collections.abc import Iterator, Mapping
from pathlib import Path

from tests.sharding_model.running import Outcome
from tests.support.seed_traces import runs
from tests.watches.model.history import History
from tests.watches.model.model import coverage, violations

ATTRIBUTES = ("entity", "sharded")

_PROGRAM = Path(__file__).parent / "program"
_MANIFEST = '[package]\nname = "simulated"\nversion = "0.1.0"\n'

# The seconds of CPU time after which a run fails.
_LIMIT = 30

_NOTE = re.compile(r"^ *[\d.]+  (\S+) +note +event = (.*)$", re.MULTILINE)
_FAULT = re.compile(
    r"^ *[\d.]+ +fault +(crash|stop|pause|partition|cut|reset|outage)\b", re.MULTILINE
)

_SECOND_BUILD = {
    "# The second build adds an optional field here.": "size :: Int = -1",
    "# The second build sets the optional field here.": (
        "size: if lane == 0 do state.log.length() else 0 end,"
    ),
}
# This build lacks one watch, and the other has another signature.
_THIRD_BUILD = {
    "watch Plain(lane :: Int)": "watch Plain(lane :: Int, _unused :: Bool)",
    "Board.plain(key, lane)": "Board.plain(key, lane, true)",
    "watch Social(": "watch Renamed(",
    '("social", Board.social(key, lane, as: id))': "plain(key, lane)",
}


def run(
    attribute: str,
    seeds: range,
    *,
    removed: str = "",
    cores: int = 1,
    has_full_traces: bool = False,
) -> Iterator[tuple[int, Outcome]]:
    """Run the seeds, and yield their outcomes in order. The nodes lack the safeguard `removed`."""
    with tempfile.TemporaryDirectory(prefix="mesh-watches-") as name:
        directory = Path(name)
        _write_project(directory, attribute)
        settings = {"attribute": attribute, "removed": removed, "has_full_traces": has_full_traces}
        (directory / "settings.json").write_text(json.dumps(settings))
        for seed, trace, failure in runs(directory, seeds, _LIMIT, cores):
            history = History(_NOTE.findall(trace))
            problems = [failure] if failure else violations(history)
            yield seed, Outcome(problems, coverage(history) + _faults(trace), trace)


def _faults(trace: str) -> Counter[str]:
    story = trace.rpartition("event = audit")[0]
    return Counter(f"faults ({kind})" for kind in _FAULT.findall(story))


def _write_project(directory: Path, attribute: str) -> None:
    for name, edits in {".": {}, ".second": _SECOND_BUILD, ".third": _THIRD_BUILD}.items():
        (directory / name).mkdir(exist_ok=True)
        _write_build(directory / name, {"@entity service": f"@{attribute} service", **edits})
    shutil.copy(_PROGRAM / "story.test.mpl", directory)


def _write_build(directory: Path, edits: Mapping[str, str]) -> None:
    source = (_PROGRAM / "boards.mpl").read_text()
    for old, new in edits.items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    (directory / "boards.mpl").write_text(source)
    (directory / "mesh.toml").write_text(_MANIFEST)
    shutil.copy(_PROGRAM / "main.mpl", directory)
