"""Helpers that compile and edit the programs whose schemas the tests compare."""

from functools import cache

from meshc.build.pipeline import analyse_program
from meshc.discovery import InputFile, Inputs
from meshc.tools.compat import contract_of
from meshrt.durable.schema.comparison import differences
from meshrt.durable.schema.model import Schema


@cache
def contract(text: str) -> Schema:
    inputs = Inputs("main.mpl", True, None, [InputFile("main.mpl", "main.mpl", text.encode())])
    return contract_of(analyse_program(inputs, needs_main=False).modules)


def edited(text: str, *edits: str) -> str:
    """Apply `edits`, which alternate between a substring and its replacement."""
    for before, after in zip(edits[::2], edits[1::2], strict=True):
        assert before in text
        text = text.replace(before, after)
    return text


def compare(old: str, new: str) -> list[str]:
    return [
        f"{change.severity}: {change.text}" for change in differences(contract(old), contract(new))
    ]


def field(struct: str, declaration: str) -> tuple[str, str]:
    """Return the edit that adds a field to a struct."""
    return f"struct {struct} do\n", f"struct {struct} do\n  {declaration}\n"
