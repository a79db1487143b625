"""The language server checks a test support file together with its module."""

from tests.lsp.editor import Editor, applied

SUPPORT = "tax.test-support.mpl"
MODULE = "fn rate() -> Int = 19\n\npub fn gross(net :: Int) -> Int = net + rate()\n"
PEEK = "pub fn peek() -> Int = rate()\n"


def errors(editor: Editor, name: str) -> list[tuple[object, int]]:
    return [(found.code, found.range.start.line) for found in editor.diagnostics(name)]


def test_diagnostics_follow_edits_of_both_files(shared: Editor) -> None:
    shared.open('fn main() = println("")\n')
    shared.open(MODULE, "tax.mpl")
    shared.open(PEEK, SUPPORT)
    assert errors(shared, SUPPORT) == []
    shared.change(f'{PEEK}pub fn wrong() -> Int = "x"\n', SUPPORT)
    assert errors(shared, SUPPORT) == [("E0001", 1)]
    shared.change(PEEK, SUPPORT)
    assert errors(shared, SUPPORT) == []
    shared.change(MODULE.replace("rate", "percent"), "tax.mpl")
    assert errors(shared, SUPPORT) == [("E0004", 0)]


def test_only_tests_see_the_support_functions(shared: Editor) -> None:
    main = 'import Tax\nfn main() = println("${Tax.peek() + Tax.gross(1)}")\n'
    shared.open(main)
    shared.open(MODULE, "tax.mpl")
    shared.open(PEEK, SUPPORT)
    test = 'import Tax\ntest("a") do\n  assert_eq(Tax.pe¦ek(), 19)\nend\n'
    cursor = shared.open(test, "a.test.mpl")
    assert errors(shared, "a.test.mpl") == []
    # The server publishes the diagnostics of a document again when it is opened.
    shared.open(main)
    assert errors(shared, "main.mpl") == [("E0004", 1)]
    (found,) = shared.request_at(
        "Definition", "text_document_definition", cursor, name="a.test.mpl"
    )
    assert found.uri == shared.uri(SUPPORT)


def test_hover_and_rename_reach_the_private_functions_of_the_module(shared: Editor) -> None:
    shared.open('fn main() = println("")\n')
    shared.open(MODULE, "tax.mpl")
    cursor = shared.open(PEEK.replace("rate", "ra¦te"), SUPPORT)
    shown = shared.request_at("Hover", "text_document_hover", cursor, name=SUPPORT)
    assert "rate() -> Int" in shown.contents.value
    found = shared.request_at(
        "Rename", "text_document_rename", cursor, name=SUPPORT, new_name="vat"
    )
    for name, text in ("tax.mpl", MODULE), (SUPPORT, PEEK):
        assert applied(text, found.changes[shared.uri(name)]) == text.replace("rate", "vat")
