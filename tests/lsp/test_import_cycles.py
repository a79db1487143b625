"""Language server features across an import cycle, in both directions."""

from typing import NamedTuple

import pytest
from lsprotocol import types as lsp

from meshc.build.pipeline import analyse_program
from meshc.discovery import discover
from tests.lsp.editor import Editor, applied
from tests.lsp.requests import hover_text, labels
from tests.support.import_cycle import SOURCES, edited


class Request(NamedTuple):
    """A request from the module `caller` to a handler in the module `callee`."""

    caller: str
    callee: str
    service: str
    handler: str

    @property
    def text(self) -> str:
        return f"{self.service}.{self.handler.lower()}"

    @property
    def file(self) -> str:
        return f"{self.caller}.mpl"


both_directions = pytest.mark.parametrize(
    "use",
    [Request("players", "rooms", "Room", "Join"), Request("rooms", "players", "Player", "Notify")],
    ids=lambda use: use.caller,
)


@pytest.fixture
def game(shared: Editor) -> Editor:
    for name, text in SOURCES.items():
        (shared.root / f"{name}.mpl").write_text(text)
    return shared


def cursor_at(game: Editor, use: Request) -> lsp.Position:
    marked = SOURCES[use.caller].replace(use.text, f"{use.text[:-1]}¦{use.text[-1]}")
    return game.open(marked, use.file)


@both_directions
def test_hover_and_definition_show_the_handler(game: Editor, use: Request) -> None:
    cursor = cursor_at(game, use)
    shown = game.request_at("Hover", "text_document_hover", cursor, name=use.file)
    assert "String" in hover_text(shown)
    (place,) = game.request_at("Definition", "text_document_definition", cursor, name=use.file)
    assert place.uri == game.uri(f"{use.callee}.mpl")
    assert f" {use.handler}(" in SOURCES[use.callee].splitlines()[place.range.start.line]


@both_directions
def test_references_and_rename_cover_both_modules(game: Editor, use: Request) -> None:
    cursor, context = cursor_at(game, use), lsp.ReferenceContext(include_declaration=True)
    places = game.request_at(
        "Reference", "text_document_references", cursor, name=use.file, context=context
    )
    assert sorted(place.uri for place in places) == [game.uri("players.mpl"), game.uri("rooms.mpl")]
    edit = game.request_at(
        "Rename", "text_document_rename", cursor, name=use.file, new_name="greet"
    )
    for name in (use.caller, use.callee):
        text = applied(SOURCES[name], edit.changes[game.uri(f"{name}.mpl")])
        assert "greet(" in text.lower()
        (game.root / f"{name}.mpl").write_text(text)
    analyse_program(discover(str(game.root)))


@both_directions
def test_completion_lists_the_handlers(game: Editor, use: Request) -> None:
    text = f"{SOURCES[use.caller]}\nfn use() do\n  {use.service}.¦\nend\n"
    assert use.handler.lower() in labels(game, text, use.file)


@pytest.mark.parametrize("line", ["fn use() do\n  Rooms.¦\nend", "from Rooms import ¦"])
def test_completion_omits_the_hidden_definitions(game: Editor, line: str) -> None:
    assert labels(game, f"{SOURCES['players']}\n{line}\n", "players.mpl") == ["Room"]


@both_directions
def test_changed_signature_is_reported_in_the_caller(game: Editor, use: Request) -> None:
    game.open(SOURCES[use.callee], f"{use.callee}.mpl")
    game.open(SOURCES[use.caller], use.file)
    assert game.diagnostics(use.file) == []
    changed = edited(use.callee, f"{use.handler}(", f"{use.handler}(_rank :: Int, ")
    game.change(changed[use.callee], f"{use.callee}.mpl")
    game.change(SOURCES[use.caller] + "\n", use.file)
    assert [each.code for each in game.diagnostics(use.file)] == ["E0003"]
