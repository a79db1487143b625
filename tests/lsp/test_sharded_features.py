"""Language server features on sharded services."""

import pytest

from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, hover_text, labels, offered, renamed

ROOM = """\
let minute = 60000

@sharded(idle: minute) service Room do
  fn init(_name :: String) = 0

  call Ask(other :: String) :: Int do |n|
    (n, Room.ask(other, ""))
  end
end

"""


def program(code: str) -> str:
    return f"{ROOM}fn main() do\n  {code}\nend\n"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (program("Ro¦om.keys()"), "@sharded(idle: 60000) service Room\n"),
        (program("Ro¦om.keys()"), "Room.ask(key :: String, other :: String) -> Int"),
        (program("Room.ke¦ys()"), "Return the running keys"),
        (program('Room.moni¦tor("a", 1)'), "(key :: String, message :: "),
        (ROOM.replace("idle", "id¦le"), "without a request"),
    ],
)
def test_hover_describes_sharded_services(shared: Editor, text: str, expected: str) -> None:
    cursor = shared.open(text)
    assert expected in hover_text(shared.request_at("Hover", "text_document_hover", cursor))


def test_completion_offers_client_functions_and_options(shared: Editor) -> None:
    assert labels(shared, program("Room.¦")) == ["ask", "keys", "monitor"]
    assert labels(shared, "@sh¦\n") == ["sharded"]
    assert labels(shared, "@sharded(¦)\n") == ["idle", "role", "unreadable"]


def test_signature_of_a_request_starts_with_the_key(shared: Editor) -> None:
    cursor = shared.open(program("Room.ask(¦)"))
    found = shared.request_at("SignatureHelp", "text_document_signature_help", cursor)
    assert found.signatures[0].label == "Room.ask(key: String, other: String) -> Int"


def test_rename_reaches_a_constant_in_an_option(shared: Editor) -> None:
    text = renamed(shared, ROOM.replace("let minute", "let min¦ute"), "period")
    assert "@sharded(idle: period)" in text


def test_call_of_another_key_is_not_a_deadlock(shared: Editor) -> None:
    shared.open(program('Room.ask("a", "b")'))
    assert shared.diagnostics() == []


GAME = """\
struct Old do
  count :: Int
end

struct State do
  turns :: Int
end

@sharded service Game do
  fn init(_id :: Int) = State { turns: 0 }
  fn upgrade(old :: Old) = State { turns: old.count }
  fn resume(game) = State { turns: game.turns }
end

fn main() = println("")
"""


def test_hover_shows_the_state_in_resume(shared: Editor) -> None:
    cursor = shared.open(GAME.replace("game.turns", "ga¦me.turns"))
    assert "State" in hover_text(shared.request_at("Hover", "text_document_hover", cursor))


@pytest.mark.parametrize("name", ["Old", "State"])
def test_renamed_state_type_keeps_its_stored_name(shared: Editor, name: str) -> None:
    text = renamed(shared, GAME.replace(f"struct {name}", f"struct ¦{name}"), "Board")
    assert f'@stored("Main.{name}")\nstruct Board' in text
    assert f"{name} {{" not in text and f":: {name}" not in text


def test_new_state_field_keeps_running_keys_readable(shared: Editor) -> None:
    game = GAME.replace("service Game", "service Ga¦me")
    text = apply_action(shared, game, "Add a field to the state of `Game`")
    assert "added :: Int = 0\n" in text
    assert "State { turns: game.turns, added: game.added }" in text
    room = ROOM.replace("service Room", "service Ro¦om")
    assert "Add a field to the state of `Room`" not in offered(shared, room)
