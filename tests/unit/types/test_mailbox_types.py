"""Programs that would put a message of the wrong type into a typed mailbox."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

Check = Callable[[str], Any]

ACTORS = """
actor keep(items) do
  receive do item -> keep(item :: items) end
end
actor add() do
  let first = receive do n -> n end
  receive do n -> println("${first + n}") end
end
actor echo() do
  receive do (value, caller) -> send(caller, value) end
  echo()
end
actor show() do
  while true do
    receive do message -> println("${message}") end
  end
end
"""


def errors(check: Check, definitions: str, body: str) -> list[str]:
    checked = check(f"{ACTORS}\n{definitions}\nfn main() do\n{body}\nend")
    return [report.code for report in checked.diagnostics if report.severity == "error"]


TWO_TYPES = "send(p, 1)\nsend(p, 1.5)"
MAKER = """
interface Maker do
  fn make(self, items :: List<T>) -> Pid<T>
end
impl Maker for Int do
  fn make(self, items) = spawn(keep, items)
end
fn make_with(maker) = maker.make([])
"""


@pytest.mark.parametrize(
    ("definitions", "binding"),
    [
        ("", "let p = spawn(keep, [])"),
        ("", "let p = spawn(add)"),
        ("fn start() = spawn(keep, [])", "let (p, _) = (start(), 1)"),
        ("let p = spawn(keep, [])", ""),
        ("", 'let p = Node.spawn("a@b:1", keep, [])'),
        ("actor first() do\nreceive do n -> keep([n]) end\nend", "let p = spawn(first)"),
        (MAKER, "let p = make_with(1)"),
    ],
)
def test_a_process_that_keeps_messages_has_one_message_type(
    check: Check, definitions: str, binding: str
) -> None:
    assert errors(check, definitions, f"{binding}\n{TWO_TYPES}") == ["E0014"]


@pytest.mark.parametrize(
    "start",
    [
        "fn start(items) do\nlet p = spawn(keep, items)\nfn(item) -> send(p, item) end\nend",
        """
        @python("collections.deque") type Deque<T>
        @python("collections.deque") fn deque<T>(items :: List<T>) -> Deque<T>
        @python("queue.append(item)") fn push<T>(queue :: Deque<T>, item :: T) -> ()
        fn start(items) do
          let queue = deque(items)
          fn(item) -> push(queue, item) end
        end
        """,
    ],
)
def test_a_function_that_hides_state_has_one_type(check: Check, start: str) -> None:
    assert errors(check, start, "let put = start([])\nput(1)\nput(1.5)") == ["E0001"]


@pytest.mark.parametrize(
    ("definitions", "code"),
    [
        ("actor a(p) do\nProcess.monitor(p, 1.5)\nreceive do 1 -> () end\nend", "E0001"),
        ('actor a() do\nreceive do 1 -> "n" |> Node.monitor(1.5) end\nend', "E0001"),
        ("fn helper(p) = Process.monitor(p, 1)", "E0015"),
        ("service S do\ncast Watch(p) do |n| Process.monitor(p, 1) end\nend", "E0015"),
        ("let watch :: Fun(Pid, Int) -> Int = Process.monitor", "P0002"),
    ],
)
def test_a_monitor_delivers_only_the_message_type_of_its_caller(
    check: Check, definitions: str, code: str
) -> None:
    assert errors(check, definitions, "()") == [code]


def test_values_without_state_are_generalized(check: Check) -> None:
    body = f"""
        let p = spawn(show)
        {TWO_TYPES}
        let server = spawn(echo)
        send(server, (1, spawn(keep, [])))
        send(server, (1.5, spawn(keep, [])))
        let empty = List.new()
        let _ = (1 :: empty, 1.5 :: empty)
        let same = twice(fn x -> x end)
        let _ = (same(1), same(1.5))
        let (start, _) = (fn -> spawn(keep, []) end, 1)
        send(start(), 1)
        send(start(), 1.5)
    """
    assert errors(check, "fn twice(f) = fn x -> f(f(x)) end", body) == []


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ('if n > 0 do\nprintln("${nested(n - 1) + 1}")\nend', ["E0065"]),
        ('if n > 0 do\nlet _ = nested(n - 1)\nprintln("${n}")\nend', []),
        ("let m = receive do\nSome(m) -> m\nNone -> nested(n)\nend\nnested(n + m)", []),
    ],
)
def test_a_nested_call_of_an_actor_that_returns_has_no_result(
    check: Check, body: str, expected: list[str]
) -> None:
    actor = f"actor nested(n :: Int) do\n{body}\nend"
    assert errors(check, actor, "()") == expected
