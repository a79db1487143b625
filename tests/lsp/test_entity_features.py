"""Language server features on entities."""

import pytest

from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, hover_text, labels, offered, renamed

ENTITIES = """\
struct Stock do
  count :: Int
end

@entity service Shelf do
  fn init(_name :: String) = Stock { count: 0 }

  fn upgrade(old :: Int) = Stock { count: old }

  cast Start(amount :: Int) do |stock|
    Stock { count: stock.count + amount }
  end
end

@entity service Total do
  fn init() = 0

  call Add(n :: Int) :: Int do |total|
    (total + n, total)
  end
end

"""


def program(code: str) -> str:
    return f"{ENTITIES}fn main() do\n  {code}\nend\n"


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ('Sh¦elf.start("a", 1)', '@entity("Main.Shelf") service Shelf\n'),
        ('Sh¦elf.start("a", 1)', "Shelf.start(key :: String, amount :: Int) -> ()"),
        ("Total.a¦dd(1)", "call Add(n :: Int) :: Int\n```\n\nOptions: `id:`, `timeout:`."),
        ("Shelf.ke¦ys(None, 1)", "keys(after :: Option<String>, limit :: Int) -> List<String>"),
    ],
)
def test_hover_describes_entities(shared: Editor, code: str, expected: str) -> None:
    cursor = shared.open(program(code))
    assert expected in hover_text(shared.request_at("Hover", "text_document_hover", cursor))


def test_completion_offers_client_functions_and_decorators(shared: Editor) -> None:
    assert labels(shared, program("Shelf.¦")) == ["keys", "start"]
    assert labels(shared, "@en¦\n") == ["entity"]


def test_signature_of_a_keyless_entity_has_no_key(shared: Editor) -> None:
    cursor = shared.open(program("Total.add(¦)"))
    found = shared.request_at("SignatureHelp", "text_document_signature_help", cursor)
    assert found.signatures[0].label == "Total.add(n: Int) -> Int"


def test_outline_marks_entities(shared: Editor) -> None:
    shared.open(program("1"))
    shelf = shared.request_document("DocumentSymbol", "text_document_document_symbol")[1]
    assert shelf.detail == "entity"
    assert [child.name for child in shelf.children] == ["init", "upgrade", "Start"]


def test_renamed_entity_keeps_its_stored_name(shared: Editor) -> None:
    text = renamed(shared, program('Sh¦elf.start("a", 1)'), "Rack")
    assert '@entity("Main.Shelf") service Rack do' in text
    assert 'Rack.start("a", 1)' in text
    again = renamed(shared, text.replace("Rack.", "Ra¦ck."), "Bin")
    assert again == text.replace("Rack", "Bin")


def test_handler_named_start_can_be_renamed_but_keys_cannot(shared: Editor) -> None:
    text = program('Shelf.st¦art("a", 1)')
    expected = program('Shelf.fill("a", 1)').replace("cast Start", '@stored("Start") cast Fill')
    assert renamed(shared, text, "fill") == expected
    with pytest.raises(Exception, match="already defined"):
        renamed(shared, text, "keys")
    with pytest.raises(Exception, match="cannot be renamed"):
        renamed(shared, program("Shelf.ke¦ys(None, 1)"), "all")


def test_new_state_field_keeps_stored_states_readable(shared: Editor) -> None:
    text = program('println("")')
    shelf = text.replace("service Shelf", "service Sh¦elf")
    assert " :: Int = 0\n" in apply_action(shared, shelf, "Add a field to the state of `Shelf`")
    total = text.replace("service Total", "service To¦tal")
    assert "Add a field to the state of `Total`" not in offered(shared, total)


def test_created_handler_of_a_keyless_entity_takes_all_arguments(shared: Editor) -> None:
    text = program("let n = 1\n  let _ :: Int = Total.sca¦le(n)")
    assert "call Scale(n :: Int)" in apply_action(shared, text, "Create handler `Scale`")


def test_edit_of_an_entity_rechecks_its_unchanged_callers(shared: Editor) -> None:
    text = program("Total.reset(after: 5)")
    cast = text.replace("  call Add", "  cast Reset() do |_n| 0 end\n  call Add")
    shared.open(cast)
    assert [found.code for found in shared.diagnostics() if found.severity == 1] == []
    shared.change(cast.replace("cast Reset() do |_n| 0", "call Reset() do |_n| (0, ())"))
    assert [found.code for found in shared.diagnostics() if found.severity == 1] == ["E0059"]
