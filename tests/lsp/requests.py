"""Language server requests whose results are reduced to what the tests compare."""

from lsprotocol import types as lsp

from meshc.build.pipeline import analyse_program
from meshc.discovery import discover
from tests.lsp.editor import Editor, applied, marked


def offered(editor: Editor, main: str, kinds: list[str] | None = None) -> dict[str, lsp.CodeAction]:
    """Return the code actions, by title, for the cursor `¦` or the selection between two `¦`."""
    before, mark, rest = main.partition("¦")
    _, start = marked(before + mark)
    end = start
    if "¦" in rest:
        _, end = marked(before + rest)
    editor.open(main.replace("¦", ""))
    context = lsp.CodeActionContext(diagnostics=[], only=kinds)
    found = editor.request_document(
        "CodeAction", "text_document_code_action", range=lsp.Range(start, end), context=context
    )
    return {action.title: action for action in found}


def apply_action(editor: Editor, main: str, title: str, kinds: list[str] | None = None) -> str:
    """Apply a code action to all files, check that the program compiles, and return `main.mpl`."""
    found = offered(editor, main, kinds)
    assert title in found, list(found)
    for uri, edits in (found[title].edit.changes or {}).items():
        file = editor.root / uri.rpartition("/")[2]
        file.write_text(applied(file.read_text(), edits))
    analyse_program(discover(str(editor.root)))
    return (editor.root / "main.mpl").read_text()


def hover_text(shown: object) -> str:
    assert isinstance(shown, lsp.Hover)
    assert isinstance(shown.contents, lsp.MarkupContent)
    return shown.contents.value


def labels(editor: Editor, text: str, name: str = "main.mpl") -> list[str]:
    cursor = editor.open(text, name)
    found = editor.request_at("Completion", "text_document_completion", cursor, name=name) or []
    return [item.label for item in sorted(found, key=lambda item: item.sort_text or item.label)]


def renamed(editor: Editor, text: str, new: str) -> str:
    cursor = editor.open(text)
    found = editor.request_at("Rename", "text_document_rename", cursor, new_name=new)
    return applied(text.replace("¦", ""), found.changes[editor.uri("main.mpl")])
