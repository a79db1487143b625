"""Language server features on import aliases and qualified names."""

import pytest

from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, labels, renamed

SHOP = """\
pub type State do
  Open
end
pub supervisor Staff do
end
pub fn total() = 1
"""
MAIN = """\
import Shop as Store

fn size(state :: Store.State) = case state do
  Store.Open | Store.State.Open -> Store.total()
end

fn main() do
  spawn(Store.Staff)
  println("${size(Store.State.Open)}")
end
"""


@pytest.fixture
def shop(shared: Editor) -> Editor:
    (shared.root / "shop.mpl").write_text(SHOP)
    return shared


def test_alias_is_renamed_in_its_file(shop: Editor) -> None:
    text = MAIN.replace("Store.total", "Sto¦re.total")
    assert renamed(shop, text, "Depot") == MAIN.replace("Store", "Depot")
    with pytest.raises(Exception, match="already defined"):
        renamed(shop, text, "List")


@pytest.mark.parametrize(
    ("marked", "line"), [("as Sto¦re", 0), ("Store.St¦aff", 3), ("(Store.St¦ate.Open", 0)]
)
def test_definition_follows_an_alias(shop: Editor, marked: str, line: int) -> None:
    cursor = shop.open(MAIN.replace(marked.replace("¦", ""), marked))
    (location,) = shop.request_at("Definition", "text_document_definition", cursor)
    assert (location.uri, location.range.start.line) == (shop.uri("shop.mpl"), line)


def test_completion_lists_everything_that_an_alias_qualifies(shop: Editor) -> None:
    offered = labels(shop, "import Shop as Store\n\nfn main() do\n  Store.¦\nend\n")
    assert sorted(offered) == ["Open", "Staff", "State", "total"]


def test_unused_alias_is_reported(shop: Editor) -> None:
    shop.open("import Shop as Used\nimport Shop as Unused\n\nfn main() = Used.total()\n")
    assert [hint.range.start.line for hint in shop.diagnostics()] == [1]


def test_quick_fix_uses_an_existing_alias(shop: Editor) -> None:
    text = "import Shop as Store\n\nfn main() = tot¦al()\n"
    assert "Store.total()" in apply_action(shop, text, "Write `Store.total`")


def test_modules_that_share_a_qualifier_are_both_used(shop: Editor) -> None:
    shop.open("pub fn count() = 2\n", "old/shop.mpl")
    shop.open("import Shop\nimport Old.Shop\n\nfn main() = Shop.total() + Shop.count()\n")
    assert shop.diagnostics() == []
