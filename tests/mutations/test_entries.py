"""The list of mutations matches the code and the tests."""

from __future__ import annotations

import re

import pytest

from tests.mutations.entries import ROOT, InvalidMutation, load


def test_every_mutation_applies() -> None:
    mutations = load(ROOT)
    assert mutations
    problems = []
    for mutation in mutations:
        try:
            mutation.mutated_source(ROOT)
        except InvalidMutation as error:
            problems.append(f"{mutation}: {error}")
    if problems:
        pytest.fail("\n".join(["Update these entries in tests/mutations/areas:", *problems]))


def is_defined(node_id: str) -> bool:
    file, *names = node_id.partition("[")[0].split("::")
    path = ROOT / file
    return bool(names and path.is_file() and re.search(rf"{names[-1]}\b", path.read_text()))


def test_every_mutation_names_an_existing_test() -> None:
    assert [str(mutation) for mutation in load(ROOT) if not is_defined(mutation.test)] == []
