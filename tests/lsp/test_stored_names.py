"""Renaming of the definitions that are in a store."""

import re

import pytest

from tests.lsp.editor import Editor, applied
from tests.lsp.requests import apply_action, renamed

pytestmark = pytest.mark.slow

PROGRAM = """\
## An amount.
pub struct Price do
  cents :: Int
end

type Status do
  Paid(Price)
end

struct Scratch do
  draft :: Int
end

service Till do
  cast Clear() do |n| n end
end

@entity service Order do
  fn init() -> List<Status> = []

  cast Pay(n :: Int) do |_all|
    [Paid(Price { cents: n })]
  end
end

fn main() = Order.pay(1)
"""


def with_cursor(text: str, word: str) -> str:
    return re.sub(rf'(?<![."])\b{word}\b', f"{word[0]}¦{word[1:]}", text, count=1)


@pytest.mark.parametrize(
    ("old", "new", "definition"),
    [
        ("Price", "Cost", '## An amount.\n@stored("Main.Price")\npub struct Cost do'),
        ("cents", "units", '  @stored("cents") units :: Int'),
        ("Status", "Phase", '@stored("Main.Status")\ntype Phase do'),
        ("Paid", "Done", '  @stored("Paid") Done(Price)'),
        ("Pay", "Settle", '  @stored("Pay") cast Settle(n :: Int)'),
        ("Order", "Sale", '@entity("Main.Order") service Sale do'),
        ("Scratch", "Notes", "struct Notes do"),
        ("draft", "text", "  text :: Int"),
        ("Clear", "Reset", "  cast Reset()"),
    ],
)
def test_rename_keeps_a_stored_name_and_renaming_back_removes_it(
    shared: Editor, old: str, new: str, definition: str
) -> None:
    text = renamed(shared, with_cursor(PROGRAM, old), new)
    assert definition in text
    assert text.count("@stored") == definition.count("@stored")
    assert renamed(shared, with_cursor(text, new), old) == PROGRAM


def test_type_that_only_another_module_stores_keeps_its_name(editor: Editor) -> None:
    main = 'import Cards\n\nfn paid() -> Signal<Card> = Signal.of("paid")\n\nfn main() = ()\n'
    editor.open(main)
    cards = "pub struct Card do\n  chip :: Chip\nend\n\npub struct Ch¦ip do\nend\n"
    cursor = editor.open(cards, "cards.mpl")
    edit = editor.request_at(
        "Rename", "text_document_rename", cursor, name="cards.mpl", new_name="Stripe"
    )
    text = applied(cards.replace("¦", ""), edit.changes[editor.uri("cards.mpl")])
    assert '@stored("Cards.Chip")\npub struct Stripe do' in text


def test_quick_fix_adds_pub_after_the_stored_name(editor: Editor) -> None:
    cards = '@stored("Old.Card") struct Card do\nend\n'
    editor.open(cards, "cards.mpl")
    main = "from Cards import Ca¦rd\n\nfn main() = Card {}\n"
    apply_action(editor, main, "Add `pub` to `Card` in `Cards`")
    assert (editor.root / "cards.mpl").read_text() == cards.replace("struct", "pub struct")
