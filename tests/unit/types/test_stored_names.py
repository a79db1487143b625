"""The option `name:` of workflows and steps."""

from __future__ import annotations

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.discovery import InputFile, Inputs

TAKEN = "two functions have the stored name `Cards.charge`"


@pytest.mark.parametrize(
    ("main", "message"),
    [
        ('@step(name: "Cards.charge") fn pay() = 1', TAKEN),
        ('@workflow(name: "Cards.charge") fn pay() = 1', TAKEN),
        (
            '@step(name: "Main.b") fn a() = 1\n@step fn b() = 1',
            "two functions have the stored name `Main.b`",
        ),
        ('@step(name: "") fn pay() = 1', "`name:` must be a string of dotted words"),
        ('@workflow(name: "a b") fn pay() = 1', "`name:` must be a string of dotted words"),
    ],
)
def test_stored_name_must_be_valid_and_unique(main: str, message: str) -> None:
    texts = {"main.mpl": main, "cards.mpl": "@step fn charge() = 1"}
    files = [InputFile(name, name, text.encode()) for name, text in texts.items()]
    with pytest.raises(CompilationFailed) as failed:
        analyse_program(Inputs(".", False, None, files), needs_main=False)
    assert [diagnostic.message for diagnostic in failed.value.diagnostics] == [message]
