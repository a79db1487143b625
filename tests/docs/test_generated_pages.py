"""The generated reference pages are current. `MESH_UPDATE=1` regenerates them."""

import os

import pytest

from tests.docs.code_blocks import ROOT
from tests.docs.generators import MARKER, limits

GENERATORS = {
    "limits.md": limits.generate,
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
