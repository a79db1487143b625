"""The language server supports default values of struct fields."""

from tests.lsp.editor import Editor, applied, marked
from tests.lsp.requests import apply_action

TYPES = """type Plan do
  Free
  Paid
end

struct User do
  plan :: Plan = Free
  name :: String
end

"""


def test_hover_shows_the_default(shared: Editor) -> None:
    cursor = shared.open(TYPES + "fn plan(user :: User) = user.pl¦an")
    shown = shared.request_at("Hover", "text_document_hover", cursor)
    assert "plan :: Plan = Free" in shown.contents.value


def test_completion_lists_required_fields_first(shared: Editor) -> None:
    cursor = shared.open(TYPES + "fn user() = User { ¦ }")
    found = shared.request_at("Completion", "text_document_completion", cursor)
    items = sorted(getattr(found, "items", found), key=lambda item: item.sort_text)
    assert [item.detail for item in items] == ["String", "Plan = Free"]


def test_rename_edits_a_default(shared: Editor) -> None:
    main = TYPES.replace("= Free", "= Fr¦ee")
    cursor = shared.open(main)
    found = shared.request_at("Rename", "text_document_rename", cursor, new_name="Trial")
    text, _ = marked(main)
    assert applied(text, found.changes[shared.uri("main.mpl")]) == text.replace("Free", "Trial")


def test_quick_fix_adds_only_required_fields(shared: Editor) -> None:
    main = TYPES + 'fn main() = println("${Us¦er {}}")\n'
    assert 'User { name: "" }' in apply_action(shared, main, "Add the missing fields")


def test_removing_a_default_invalidates_its_users_in_other_files(shared: Editor) -> None:
    users = TYPES.replace("struct", "pub struct")
    shared.open(users, "users.mpl")
    shared.open('from Users import User\n\nfn main() = println(User { name: "a" }.name)\n')
    assert shared.diagnostics() == []
    shared.change(users.replace(" = Free", ""), "users.mpl")
    assert [found.code for found in shared.diagnostics()] == ["E0009"]
