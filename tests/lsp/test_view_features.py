"""Language server features on the views of entities, their formatting and their documentation."""

from meshc.build.pipeline import analyse_program
from meshc.source import Source
from meshc.tools.formatter.file import format_source
from meshc.tools.ide.doc_items import documented_items
from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, hover_text, labels, renamed
from tests.support.builds import inputs_of

PROGRAM = """\
struct Account do
  balance :: Int
end

struct OpenDebt do
  cents :: Int
  level :: Int
end deriving(Row)

fn level_of(tab) = tab.balance / 100

@entity service Tab do
  ## The unpaid amount.
  @index(level, cents)
  fn view(tab) = OpenDebt {
    cents: tab.balance,
    level: level_of(tab)
  }

  fn init(_guest :: String) = Account { balance: 0 }
end

fn main() = ()
"""
SUMMARY = [
    "# SQL relation open_debt(key, cents, level)",
    "@index(level, cents)",
    "fn view(tab :: Account) -> OpenDebt",
]


def hover(editor: Editor, old: str, new: str) -> str:
    cursor = editor.open(PROGRAM.replace(old, new))
    text = hover_text(editor.request_at("Hover", "text_document_hover", cursor))
    return text.replace("Main.", "")


def test_hover_describes_the_relation_and_the_indexed_fields(shared: Editor) -> None:
    text = hover(shared, "fn view", "fn vi¦ew")
    assert "\n".join(SUMMARY) in text and "The unpaid amount" in text
    assert "cents :: Int" in hover(shared, ", cents)", ", ce¦nts)")
    assert shared.diagnostics() == []


def test_renaming_a_field_changes_its_index(shared: Editor) -> None:
    for old, new in ((", cents)", ", ce¦nts)"), ("cents ::", "ce¦nts ::")):
        text = renamed(shared, PROGRAM.replace(old, new), "amount")
        assert "@index(level, amount)" in text and " amount: tab" in text


def test_completion_offers_the_other_fields_in_an_index(shared: Editor) -> None:
    assert labels(shared, PROGRAM.replace("(level, cents)", "(¦)")) == ["cents", "level"]
    assert labels(shared, PROGRAM.replace(", cents)", ", ¦)")) == ["cents"]
    assert labels(shared, PROGRAM.replace(", cents)", ", c¦)")) == ["cents"]
    assert "balance" in labels(shared, PROGRAM.replace("cents: tab.balance", "cents: tab.¦"))


def test_new_state_field_goes_into_the_state_and_not_the_row(shared: Editor) -> None:
    text = PROGRAM.replace("service Tab", "service T¦ab")
    assert "balance :: Int\n  added" in apply_action(
        shared, text, "Add a field to the state of `Tab`"
    )


def test_documentation_has_the_relation() -> None:
    (module,) = analyse_program(inputs_of({"main": PROGRAM})).modules
    (item,) = documented_items(module)
    assert [line.strip() for line in item.header.replace("Main.", "").splitlines()[-3:]] == SUMMARY


def test_formatter_normalizes_an_index() -> None:
    text = PROGRAM.replace("@index(level, cents)", "  @index( level ,cents )")
    assert format_source(Source("main.mpl", text)) == PROGRAM
