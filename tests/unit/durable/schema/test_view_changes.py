"""The classification of new, changed and removed views."""

from tests.unit.durable.schema.programs import compare, edited

WITH_VIEW = """\
struct Balance do cents :: Int end deriving(Row)
fn scaled(n :: Int) = n * 100
@entity service Account do
  fn init(_owner :: String) = 0
  fn view(n) = Balance { cents: scaled(n) }
end
"""


def test_added_or_removed_view_is_staged() -> None:
    without = edited(WITH_VIEW, "fn view", "# fn view")
    for old, new, change in [(without, WITH_VIEW, "added"), (WITH_VIEW, without, "removed")]:
        (text,) = compare(old, new)
        assert text.startswith("staged: view balance of ") and text.endswith(change)


def test_changed_code_of_a_column_is_safe() -> None:
    (text,) = compare(WITH_VIEW, edited(WITH_VIEW, "100", "1000"))
    assert text.startswith("safe: the code of column cents of view balance of ")
    assert compare(WITH_VIEW, edited(WITH_VIEW, "scaled", "in_cents")) == []


def test_changed_type_of_a_column_is_staged() -> None:
    optional = edited(edited(WITH_VIEW, "Int end", "Int? end"), "scaled(n) }", "Some(n) }")
    (text,) = compare(WITH_VIEW, optional)
    assert text.startswith("staged: column cents of ") and text.endswith("from Int to Int?")


def test_new_upgrade_does_not_change_the_view() -> None:
    upgrade = "fn upgrade(old :: Balance) = old.cents\n  fn view"
    (text,) = compare(WITH_VIEW, edited(WITH_VIEW, "fn view", upgrade))
    assert text.startswith("safe: upgrade of ")


def test_change_that_keeps_the_rows_is_safe() -> None:
    (text,) = compare(WITH_VIEW, edited(WITH_VIEW, "fn view", "@index(cents) fn view"))
    assert text.startswith("safe: view balance of ") and text.endswith("has the same rows")
    (text,) = compare(WITH_VIEW, edited(WITH_VIEW, "Balance", "Credit"))
    assert text.startswith("safe: view balance of ") and text.endswith("renamed to credit")


def test_added_or_removed_column_is_staged_alone() -> None:
    wide = edited(WITH_VIEW, "do cents :: Int end", "do\ncents :: Int\ntax :: Int = 1\nend")
    for old, new, change in [(WITH_VIEW, wide, "added"), (wide, WITH_VIEW, "removed")]:
        (text,) = compare(old, new)
        assert text.startswith("staged: column tax of view balance") and text.endswith(change)
    renamed = compare(wide, edited(wide, "tax", "fee"))
    assert [text.partition(" of ")[0] for text in renamed] == [
        "staged: column fee",
        "staged: column tax",
    ]
