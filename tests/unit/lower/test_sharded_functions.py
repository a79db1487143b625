"""The generated functions of a sharded service, as the runtime calls them."""

import ast
from inspect import isgenerator, isgeneratorfunction
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.cluster.sharding.definition import ShardedService
from meshrt.values import Panic, Some, display
from tests.support.emitted_code import emitted_module

ROOM = """\
struct Board do
  tick :: Int
  scores :: Map<Int, Int>
  log :: List<Int>
end

fn fill(board :: Board, 0) = board
fn fill(board, n) do
  let scores = board.scores.put(n, n)
  fill(%{board | tick: board.tick + 1, scores, log: board.log.append(n)}, n - 1)
end

fn fail(board :: Board) do
  let changed = fill(board, 3)
  if changed.tick > 0 do panic("late") else changed end
end

@sharded(unreadable: "discard") service Room do
  fn init(_key :: Int) = Board { tick: 0, scores: %{0 => 0}, log: [0] }
  fn upgrade(old :: Option<Board>) = fail(old.unwrap())
  fn upgrade(old :: Int) = Board { tick: old, scores: %{}, log: [] }
  fn resume(board) = fail(board)

  cast Tap() do |board| fail(board) end

  receive do |board|
    0 -> fail(board)
    _ -> board
  end
end
"""
ME = SimpleNamespace(budget=1000)


def load(text: str, monkeypatch: pytest.MonkeyPatch) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the globals of a module, and the keyword arguments of its call of `shard`."""
    options: dict[str, Any] = {}
    monkeypatch.setattr(ShardedService, "shard", lambda *_, **given: options.update(given))
    module: dict[str, Any] = {"__name__": "mesh.main"}
    exec(compile(emitted_module(text), "main.mpl", "exec"), module)
    return module, options


def finish(result: Any) -> Any:
    if not isgenerator(result):
        return result
    with pytest.raises(StopIteration) as stop:
        next(result)
    return stop.value.value


def test_runtime_gets_the_option_and_the_functions(monkeypatch: pytest.MonkeyPatch) -> None:
    module, options = load(ROOM, monkeypatch)
    assert options["unreadable"] == "discard"
    assert options["resume"] is module["Room_resume"]
    assert list(options["upgrades"]) == ["Option<Main.Board>", "Int"]
    assert options["upgrades"]["Int"](ME, 7).tick == 7


def test_absent_members_add_no_arguments(monkeypatch: pytest.MonkeyPatch) -> None:
    assert load("@sharded service Room do\nfn init() = 0\nend", monkeypatch)[1] == {}


HELPERS = """\
let start = Timer.now_ms()
let size = 3

struct Noisy do
  count :: Int
end

impl Display for Noisy do
  fn to_string(self) -> String do
    println("shown")
    "${self.count}"
  end
end

fn double(n :: Int) = 2 * n
fn roll(_n :: Int) = Random.int(1..7)
"""


def init_digest(body: str, monkeypatch: pytest.MonkeyPatch, members: str = "") -> str:
    service = f"fn init(key :: Int) do\n{body}\nend\ncast Tap() do |s| s end\n{members}"
    text = ast.unparse(
        ast.fix_missing_locations(
            emitted_module(f"{HELPERS}\n@sharded service Room do\n{service}\nend")
        )
    )
    return text.partition("init_digest='")[2].partition("'")[0]


@pytest.mark.parametrize(
    "body", ["key", "[key].map(double)", "key + size", "key + Service.key()", "Some(key).unwrap()"]
)
def test_deterministic_init_has_a_digest(body: str, monkeypatch: pytest.MonkeyPatch) -> None:
    assert init_digest(body, monkeypatch) not in ("", init_digest("key + 1", monkeypatch))
    assert not init_digest(body, monkeypatch, "terminate do |_| () end")


@pytest.mark.parametrize(
    "body",
    [
        *("key + Timer.now_ms()", "key + start", "[key].map(roll)", '"${Noisy { count: key }}"'),
        *('println("${key}")', 'Log.info("${key}")', "Room.tap(key)", "(key, Process.self())"),
        'Env.get("A", "${key}")',
    ],
)
def test_init_with_an_effect_has_no_digest(body: str, monkeypatch: pytest.MonkeyPatch) -> None:
    assert not init_digest(body, monkeypatch)


def test_resume_that_waits_is_a_generator(monkeypatch: pytest.MonkeyPatch) -> None:
    text = ROOM.replace("resume(board) = fail(board)", "resume(b) do\nTimer.sleep(1)\nb\nend")
    assert isgeneratorfunction(load(text, monkeypatch)[1]["resume"])


@pytest.mark.parametrize("name", ["on_tap", "on_message", "resume", "upgrade"])
def test_previous_state_survives_a_panic(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    module, _ = load(ROOM, monkeypatch)
    board = finish(module["Room_init"](ME, 1))
    before = display(board)
    arguments = {"on_message": (board, 0), "upgrade": (Some(board),)}.get(name, (board,))
    with pytest.raises(Panic, match="late"):
        finish(module[f"Room_{name}"](ME, *arguments))
    assert display(board) == before


def test_subscription_gets_the_classes_of_its_variants() -> None:
    text = """\
type Event do
  Up(String)
  Down(String)
end

@sharded service Room do
  fn init(_key :: Int) = Node.subscribe(Up, Event.Down)

  receive do |state|
    _ -> state
  end
end
"""
    assert "Node_subscribe(Up, Down)" in ast.unparse(
        ast.fix_missing_locations(emitted_module(text))
    )
