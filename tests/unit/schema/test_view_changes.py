"""The classification of new, changed and removed views."""

from __future__ import annotations

from tests.unit.schema.programs import compare, edited

WITH_VIEW = """\
struct Balance do cents :: Int end deriving(Row)
fn scaled(n :: Int) = n * 100
@entity service Account do
  fn init(_owner :: String) = 0
  fn view(n) = Balance { cents: scaled(n) }
end
"""


def test_change_of_a_view_is_staged() -> None:
    without = edited(WITH_VIEW, "fn view", "# fn view")
    for old, new, change in [
        (without, WITH_VIEW, "added"),
        (WITH_VIEW, without, "removed"),
        (WITH_VIEW, edited(WITH_VIEW, "100", "1000"), "changed"),
    ]:
        (text,) = compare(old, new)
        assert text.startswith("staged: view balance of ") and text.endswith(change)
    assert compare(WITH_VIEW, edited(WITH_VIEW, "scaled", "in_cents")) == []
