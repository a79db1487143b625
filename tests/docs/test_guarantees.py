"""The citations of `docs/guarantees.md`."""

import re
from pathlib import Path

from tests.docs.guarantees import CITATIONS, PAGE, exists, prepare
from tests.simulator.running import project


def test_each_cited_test_exists() -> None:
    assert [citation for citation in CITATIONS if not exists(citation)] == []


def test_renamed_test_is_noticed() -> None:
    assert not any(exists(each._replace(name=each.name[:-2])) for each in CITATIONS)


def test_each_build_of_a_cited_simulation_exists() -> None:
    missing = []
    for citation in {each.file: each for each in CITATIONS if each.file.suffix == ".mpl"}.values():
        file = prepare(citation)
        builds = re.findall(r'Sim\.build\("(.+?)"\)', Path(file).read_text(encoding="utf-8"))
        missing += [(file, build) for build in builds if not (project(file) / build).is_dir()]
    assert missing == []


def test_each_label_is_used_and_defined_once() -> None:
    used = set(re.findall(r"\]\[([^]]+)\]", PAGE))
    assert sorted(used) == sorted(citation.label for citation in CITATIONS)


def test_each_fault_and_feature_cites_a_test() -> None:
    tables = re.findall(r"^\| (?:Fault|Feature) .*\n.*\n((?:\|.*\n)+)", PAGE, re.MULTILINE)
    assert len(tables) >= 7
    assert [row for table in tables for row in table.splitlines() if "][" not in row] == []
