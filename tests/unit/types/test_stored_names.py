"""The option `name:` of workflows and steps."""

from __future__ import annotations

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.discovery import InputFile, Inputs

TAKEN = "two functions have the stored name `Cards.charge`"


@pytest.mark.parametrize(
    ("main", "message"),
    [
        ('@stored("Cards.charge") @step fn pay() = 1', TAKEN),
        ('@stored("Cards.charge") @workflow fn pay() = 1', TAKEN),
        (
            '@stored("Main.b") @step fn a() = 1\n@step fn b() = 1',
            "two functions have the stored name `Main.b`",
        ),
        ('@stored("") @step fn pay() = 1', "Parse error: invalid stored name for a function"),
        (
            '@stored("a b") @workflow fn pay() = 1',
            "Parse error: invalid stored name for a function",
        ),
    ],
)
def test_stored_name_must_be_valid_and_unique(main: str, message: str) -> None:
    texts = {"main.mpl": main, "cards.mpl": "@step fn charge() = 1"}
    files = [InputFile(name, name, text.encode()) for name, text in texts.items()]
    with pytest.raises(CompilationFailed) as failed:
        analyse_program(Inputs(".", False, None, files), needs_main=False)
    assert [diagnostic.message for diagnostic in failed.value.diagnostics] == [message]
