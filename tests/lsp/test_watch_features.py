"""Language server features on watches."""

import pytest
from lsprotocol import types as lsp

from tests.lsp.editor import Editor
from tests.lsp.requests import hover_text, labels, renamed

BOARD = """\
@entity service Board do
  fn init(_room :: String) = 0

  ## The number of cards and visitors.
  watch Total(extra :: Int) do |cards, names|
    cards + extra + List.length(names)
  end

end

fn main() do
  let _ = Board.total("red", 1, as: "ann")
  println("Ready")
end
"""


def at(before: str, after: str) -> str:
    """Return the program with the cursor between the two strings."""
    return BOARD.replace(before + after, f"{before}¦{after}")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (at("Board.to", "tal"), "watch Total(extra :: Int) :: Int\n"),
        (at("watch To", "tal"), "The number of cards and visitors."),
        (at("Board.to", "tal"), "Option: `as:`, of type `String`."),
        (at("cards, na", "mes"), "List<String>"),
    ],
)
def test_hover_describes_a_watch(shared: Editor, text: str, expected: str) -> None:
    cursor = shared.open(text)
    assert expected in hover_text(shared.request_at("Hover", "text_document_hover", cursor))


def test_completion_offers_the_client_function_and_the_keyword(shared: Editor) -> None:
    assert labels(shared, BOARD.replace('total("red", 1, as: "ann")', "¦")) == ["keys", "total"]
    assert "watch" in labels(shared, at("  end\n", "\nend"))
    assert "watch" not in labels(shared, at("let _ = ", "Board"))
    assert "names" in labels(shared, at("cards + ", "extra"))


def test_signature_help_shows_the_watch_type(shared: Editor) -> None:
    cursor = shared.open(at("total(", '"red"'))
    found = shared.request_at("SignatureHelp", "text_document_signature_help", cursor)
    assert found.signatures[0].label == "Board.total(key: String, extra: Int) -> Watch<Int>"


def test_definition_of_a_client_function_is_the_watch(shared: Editor) -> None:
    cursor = shared.open(at("Board.to", "tal"))
    found = shared.request_at("Definition", "text_document_definition", cursor)
    assert (found[0] if isinstance(found, list) else found).range.start == lsp.Position(4, 8)


def test_renamed_watch_needs_no_stored_name(shared: Editor) -> None:
    expected = BOARD.replace("Total", "GrandSum").replace("total", "grand_sum")
    assert renamed(shared, at("watch To", "tal"), "GrandSum") == expected


def test_rename_reaches_the_uses_of_the_presence(shared: Editor) -> None:
    assert renamed(shared, at("cards, na", "mes"), "guests") == BOARD.replace("names", "guests")


def test_outline_marks_a_watch(shared: Editor) -> None:
    shared.open(BOARD)
    board = shared.request_document("DocumentSymbol", "text_document_document_symbol")[0]
    assert [(c.name, c.detail) for c in board.children] == [("init", None), ("Total", "watch")]


def test_presence_follows_an_edit_of_its_only_use(shared: Editor) -> None:
    whole = lsp.Range(lsp.Position(0, 0), lsp.Position(8, 0))
    shared.open(BOARD)
    for presence, type_ in (('"ann"', "String"), ("7", "Int")):
        # The second edit leaves the function with the use unchanged.
        for number in (1, 2):
            shared.change(BOARD.replace('"ann"', presence) + f"\npub fn other() = {number}\n")
            assert shared.diagnostics() == []
            found = shared.request_document("InlayHint", "text_document_inlay_hint", range=whole)
            assert [hint.label for hint in found] == [f" :: List<{type_}>"]
