"""The generated reference pages are current. `MESH_UPDATE=1` regenerates them."""

import os

import pytest

from tests.docs.code_blocks import ROOT
from tests.docs.generators import MARKER, commands, environment, limits, metrics

GENERATORS = {
    "command-line.md": commands.generate,
    "environment-variables.md": environment.generate,
    "limits.md": limits.generate,
    "metrics.md": metrics.generate,
}


@pytest.mark.parametrize("name", GENERATORS)
def test_page_is_current(name: str) -> None:
    path = ROOT / "docs/reference" / name
    introduction = path.read_text(encoding="utf-8").partition(MARKER)[0]
    expected = f"{introduction}{MARKER}\n{GENERATORS[name]()}"
    if os.environ.get("MESH_UPDATE"):
        path.write_text(expected, encoding="utf-8")
    assert path.read_text(encoding="utf-8") == expected


@pytest.mark.parametrize(
    ("number", "unit", "text"),
    [
        (64 << 20, "bytes", "64 MiB"),
        (1_000_000, "bytes", "1,000,000 bytes"),
        (0.25, "seconds", "250 ms"),
        (3.75, "seconds", "3.75 s"),
        (60.0, "seconds", "60 s"),
        (95_000, "milliseconds", "95 s"),
        (604_800_000, "milliseconds", "7 days"),
        (100_000, "keys", "100,000 keys"),
    ],
)
def test_limit_is_shown_exactly_in_a_readable_unit(number: float, unit: str, text: str) -> None:
    assert limits.amount(number, unit) == text


def test_commands_do_not_depend_on_the_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    expected = commands.generate()
    monkeypatch.delenv("NO_COLOR", raising=False)
    for name, value in {"COLUMNS": "12", "FORCE_COLOR": "1", "PYTHON_COLORS": "1"}.items():
        monkeypatch.setenv(name, value)
    assert commands.generate() == expected


def test_help_text_is_escaped_only_outside_code() -> None:
    text = "a Signal<()> in *.mpl\n  or `List<T>` (default: $MESH_STORE)"
    assert (
        commands.markdown(text) == r"a Signal\<()> in \*.mpl or `List<T>` (default: `$MESH_STORE`)"
    )
