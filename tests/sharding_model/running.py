"""Execution of scripts on the real runtime, with `meshc test`."""

import shutil
import tempfile
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from tests.sharding_model.history import History
from tests.sharding_model.model import coverage, violations
from tests.sharding_model.scripts import Script
from tests.support.seed_traces import runs

_PROGRAM = Path(__file__).parent / "program"
_MANIFEST = '[package]\nname = "simulated"\nversion = "0.1.0"\n'

_SERVICE = """@sharded(role: "host") service {name} do
  fn init(key :: Int) = new_state("{kind}", key)

  call Ask(request :: Request) :: String do |state|
    answer(state, request)
  end
end
"""
_CASE = '"{kind}" -> {name}.ask(request.key, request, timeout: 20000)\n'

_SECOND_BUILD = {
    "# The second build adds an optional field here.": "extra :: Int = 0",
    "# Some builds add services here.": _SERVICE.format(name="Annex", kind="annex"),
}
_THIRD_BUILD = {'(new_state("desk", key), 0)': '(new_state("desk", key), "")'}
_UPGRADE = """fn upgrade(old :: (State, Int)) do
    let (state, _) = old
    (state, "")
  end"""
_FOURTH_BUILD = {**_THIRD_BUILD, "# The fourth build adds `upgrade` here.": _UPGRADE}
_BUILDS = {".second": _SECOND_BUILD, ".third": _THIRD_BUILD, ".fourth": _FOURTH_BUILD}
# Each service makes every round slower, so only the large run has six.
_LARGE_BUILD = {
    marker: "".join(text.format(name=name, kind=name.lower()) for name in ("Hall", "Yard"))
    for marker, text in [
        ("# Some builds add services here.", _SERVICE),
        ("# The large build adds cases here.", _CASE),
    ]
}


@dataclass(frozen=True)
class Outcome:
    """The result of one script. It has passed if there are no `problems`."""

    problems: list[str]
    coverage: Counter[str]
    trace: str


def run(
    scripts: Mapping[int, Script], *, limit: int = 10, cores: int = 1, has_full_traces: bool = False
) -> Iterator[tuple[int, Outcome]]:
    """Run each script with its key as the seed of the simulator, and yield the seeds in order.

    The seeds must be consecutive. A run fails after `limit` seconds of CPU time.
    """
    with tempfile.TemporaryDirectory(prefix="mesh-sharding-") as name:
        directory = Path(name)
        _write_project(directory, scripts)
        if has_full_traces:
            (directory / "full-traces").touch()
        seeds = range(min(scripts), max(scripts) + 1)
        for seed, trace, failure in runs(directory, seeds, limit, cores):
            history = History(trace)
            problems = violations(history)
            if failure:
                problems.insert(0, failure)
            elif len(history.phases) != scripts[seed].phases:
                problems.insert(0, f"the run has used {limit} s of CPU time without finishing")
            yield seed, Outcome(problems, coverage(history), trace)


def _write_project(directory: Path, scripts: Mapping[int, Script]) -> None:
    shutil.copytree(_PROGRAM, directory, dirs_exist_ok=True)
    for name, edits in _BUILDS.items():
        (directory / name).mkdir()
        for file in "main.mpl", "knobs.py":
            shutil.copy(_PROGRAM / file, directory / name)
        _write_build(directory / name, edits)
    if any("hall" in script.kinds for script in scripts.values()):
        _write_build(directory, _LARGE_BUILD)
    for name in ".", *_BUILDS:
        (directory / name / "mesh.toml").write_text(_MANIFEST)
    (directory / "scripts").mkdir()
    for seed, script in scripts.items():
        (directory / "scripts" / f"{seed}.json").write_text(script.to_json())


def _write_build(directory: Path, edits: Mapping[str, str]) -> None:
    source = (_PROGRAM / "keys.mpl").read_text()
    for old, new in edits.items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    (directory / "keys.mpl").write_text(source)
