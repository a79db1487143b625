"""The language server supports module blocks."""

from tests.lsp.editor import Editor, applied, marked
from tests.lsp.requests import apply_action

SOURCE = """import Tax

## The rates of one country.
module Tax do
  fn base() -> Int = 19

  pub fn rate() -> Int do
    let doubled = base() * 2
    doubled / 2
  end
end

fn main() = println("${Tax.rate()}")
"""


def at(word: str) -> str:
    """Return the source with a cursor as in `word`."""
    return SOURCE.replace(word.replace("¦", ""), word, 1)


def test_diagnostics_follow_edits_inside_a_block(shared: Editor) -> None:
    shared.open(SOURCE)
    assert shared.diagnostics() == []
    shared.change(SOURCE.replace("= 19", '= "19"').replace("pub ", ""))
    errors = [found for found in shared.diagnostics() if found.severity == 1]
    assert sorted((e.range.start.line, e.code) for e in errors) == [(4, "E0001"), (12, "E0004")]
    shared.change(SOURCE)
    assert shared.diagnostics() == []


def test_conflict_follows_a_new_file(shared: Editor) -> None:
    shared.open(SOURCE)
    assert shared.diagnostics() == []
    shared.open("pub fn rate() -> Int = 7\n", "tax.mpl")
    assert "E0102" in [found.code for found in shared.diagnostics()]


def test_hover_shows_names_inside_a_block_and_its_doc_comment(shared: Editor) -> None:
    for word, expected in (("doub¦led /", "doubled :: Int"), ("T¦ax.rate", "one country")):
        shown = shared.request_at("Hover", "text_document_hover", shared.open(at(word)))
        assert expected in shown.contents.value


def test_definition_leads_into_the_block(shared: Editor) -> None:
    for word, line in (("Tax.ra¦te", 6), ("import T¦ax", 3), ("ba¦se() *", 4)):
        (found,) = shared.request_at(
            "Definition", "text_document_definition", shared.open(at(word))
        )
        assert found.range.start.line == line


def test_rename_edits_the_block_and_its_file(shared: Editor) -> None:
    cursor = shared.open(at("fn ra¦te"))
    found = shared.request_at("Rename", "text_document_rename", cursor, new_name="percent")
    renamed = applied(SOURCE, found.changes[shared.uri("main.mpl")])
    assert renamed == SOURCE.replace("rate()", "percent()")


def test_completion_uses_the_scope_of_the_block(shared: Editor) -> None:
    def labels(text: str) -> set[str]:
        found = shared.request_at("Completion", "text_document_completion", shared.open(text))
        return {item.label for item in getattr(found, "items", found)}

    inside = labels(SOURCE.replace("doubled / 2", "¦doubled / 2"))
    assert {"base", "doubled"} <= inside and "main" not in inside
    assert labels(at("Tax.¦rate")) == {"rate"}


def test_quick_fix_adds_pub_inside_a_block(shared: Editor) -> None:
    text = SOURCE.replace("import Tax", "import Tax\nfrom Tax import ba¦se")
    expected = marked(text)[0].replace("fn base", "pub fn base")
    assert apply_action(shared, text, "Add `pub` to `base` in `Tax`") == expected


def test_test_file_has_blocks_and_imports_those_of_the_entry_file(shared: Editor) -> None:
    shared.open(SOURCE.replace("module Tax", "pub module Tax"))
    block = "module Help do\n  import Tax\n  pub fn rate() = Tax.rate()\nend\n"
    shared.open(
        f'import Help\n{block}test("a") do\n  assert_eq(Help.rate(), 19)\nend\n', "a.test.mpl"
    )
    assert shared.diagnostics("a.test.mpl") == []


def test_outline_nests_definitions_in_their_block(shared: Editor) -> None:
    shared.open(SOURCE)
    found = shared.request_document("DocumentSymbol", "text_document_document_symbol")
    outline = {symbol.name: [child.name for child in symbol.children or ()] for symbol in found}
    assert outline == {"Tax": ["base", "rate"], "main": []}
