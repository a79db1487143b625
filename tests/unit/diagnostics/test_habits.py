"""Code with the habits of another language gets one error, whose help leads to valid Mesh."""

import pytest

from meshc.diagnostics.diagnostic import Diagnostic
from tests.unit.diagnostics.examples import reported

BODY = """\
type Color do
  Red
  Blue
end

fn minus(a :: Int, b :: Int) = a - b

fn run(n :: Int, ok :: Bool, text :: String, xs :: List<Int>, apply :: Fun(Int) -> Int) do
  println(text)
  @
end

fn main() = ()
"""
SERVICE = """\
service Till do
  fn init() = INITIAL

  call Add() :: Int do @ end
end

fn main() = ()
"""
COUNTER = """\
type Message do
  Add(Int)
  Get(Pid<Int>)
end

actor counter(n) do
  receive do
    @
  end
end

fn main() = ()
"""
ENTITY = """\
@python("os.getpid") fn pid() -> Int

@entity service Trial do
  fn init(user :: String) do
    BODY
    0
  end

  cast Expire() do |n| n + 1 end
end

fn main() = ()
"""


def arms(subject: str, pattern: str) -> str:
    return f"case {subject} do\n    {pattern} -> 1\n    _ -> 2\n  end"


def errors(text: str) -> list[Diagnostic]:
    return [each for each in reported({"main.mpl": text}) if each.severity == "error"]


def help_of(text: str) -> str:
    (error,) = errors(text)
    return "\n".join(error.helps)


# The habit, a part of its help, and the code that results from following the help.
HABITS = [
    ("7 // 2", "`/` divides Ints", "7 / 2"),
    ("n // n", "`/` divides Ints", "n / n"),
    ("1..5//2", "`(first..(last + 1)).step(by)`", "(1..(5 + 1)).step(2)"),
    ("5..1//-1", "`(low..(high + 1)).to_list().reverse()`", "(1..(5 + 1)).to_list().reverse()"),
    ("1..=3", "`start..(stop + 1)`", "1..(3 + 1)"),
    ("1...3", "`start..(stop + 1)`", "1..(3 + 1)"),
    ("n ^ 2", "`Int.pow(a, b)`", "(Int.pow(n, 2), Math.pow(2.0, 0.5), Int.bit_xor(n, 2))"),
    ("n & 1", "`Int.bit_and(a, b)`", "Int.bit_and(n, 1)"),
    ("xs.map(&(&1 * 2))", "`fn x -> … end`", "xs.map(fn x -> x * 2 end)"),
    ("xs.map(& &1 * 2)", "`fn x -> … end`", "xs.map(fn x -> x * 2 end)"),
    ("xs.map(&minus(&1, 2))", "`fn x -> … end`", "xs.map(fn x -> minus(x, 2) end)"),
    ("[text].map(&String.length/1)", "name: `String.length`", "[text].map(String.length)"),
    ("apply(&n)", "remove the `&`", "apply(n)"),
    ("xs.map(x => x)", "`fn x -> … end`", "xs.map(fn x -> x end)"),
    ("xs.reduce(0, (a, b) => a + b)", "`fn x -> … end`", "xs.reduce(0, fn a, b -> a + b end)"),
    ("xs.map(lambda x: x)", "`fn x -> … end`", "xs.map(fn x -> x end)"),
    ("xs.map(|x| x + 1)", "`fn x -> … end`", "xs.map(fn x -> x + 1 end)"),
    ("apply.(1)", "without a dot", "apply(1)"),
    ("n in xs", "`items.contains(x)`", "xs.contains(n)"),
    ("if n not in xs do () end", "`not items.contains(x)`", "if not xs.contains(n) do () end"),
    ("apply(ok ? 1 : 2)", "`if condition do a else b end`", "apply(if ok do 1 else 2 end)"),
    ('println(f"{n}")', '`"${value}"`', 'println("${n}")'),
    ('let s = f"{n}"', '`"${value}"`', 'let s = "${n}"'),
    ('let s = b"abc"', '`"text".to_bytes()`', 'let s :: Bytes = "abc".to_bytes()'),
    ("[1, 2 | xs]", "`first :: second :: rest`", "1 :: 2 :: xs"),
    ("Color::Red", "`Color.Red`", "Color.Red"),
    ("String::length(text)", "`String.length`", "String.length(text)"),
    ("minus(b: 1, a: 2)", "cannot be passed by name", "minus(2, 1)"),
    ("minus(2, b: 1)", "cannot be passed by name", "minus(2, 1)"),
    ("text.slice(start: 1, stop: 2)", "cannot be passed by name", "text.slice(1, 2)"),
    (
        "cond do\n    n > 1 -> 1\n    ok -> 2\n    true -> 3\n  end",
        "`if a do … else if b do … else … end`",
        "if n > 1 do 1 else if ok do 2 else 3 end",
    ),
    (arms("1", "^n"), "`actual when actual == n -> …`", arms("1", "actual when actual == n")),
    (arms("n", "1..3"), "`n when n >= low and", arms("n", "n when n >= 1 and n <= 3")),
    (arms("xs", "[1, 2 | _]"), "`1 :: 2 :: _`", arms("xs", "1 :: 2 :: _")),
    (arms("xs", "[1 as a, 2 | _]"), "`(1 as a) :: 2 :: _`", arms("xs", "(1 as a) :: 2 :: _")),
    (arms("[text]", '["GET" | []]'), '`"GET" :: []`', arms("[text]", '"GET" :: []')),
    (arms("xs", "[_ | [_]]"), "`_ :: [_]`", arms("xs", "_ :: [_]")),
    ("fn first([x | _]) = x", "`(x :: _)`", "fn first((x :: _)) = x\n  fn first([]) = 0"),
    (arms("xs", "[1] ++ rest"), "`first :: second :: rest`", arms("xs", "1 :: rest")),
    (arms("Red", "Color::Red"), "`Color.Red`", arms("Red", "Color.Red")),
    (
        arms("text", '"id:" <> rest'),
        '`text when text.starts_with("id:") -> …`, and `text.remove_prefix("id:")`',
        arms('text.remove_prefix("id:")', 'text when text.starts_with("id:")'),
    ),
    ("fn f(a, b \\\\ 2) = a + b", "`fn f(a) = f(a, 2)`", "fn f(a, b) = a + b\n  fn f(a) = f(a, 2)"),
]


@pytest.mark.parametrize(("habit", "advice", "corrected"), HABITS, ids=[row[0] for row in HABITS])
def test_help_gives_a_spelling_that_compiles(habit: str, advice: str, corrected: str) -> None:
    assert advice in help_of(BODY.replace("@", habit))
    assert errors(BODY.replace("@", corrected)) == []


@pytest.mark.parametrize("line", ["// note", "n // the count", "[1, // one\n  2]"])
def test_comment_with_slashes_is_not_called_a_division(line: str) -> None:
    assert help_of(BODY.replace("@", line)) == "a comment begins with `#`"


def test_alternatives_for_an_item_that_is_a_list_are_valid() -> None:
    assert errors(BODY.replace("@", arms("[xs]", "[[1] | []]"))) == []


def test_keywords_for_a_map_parameter_are_not_called_named_arguments() -> None:
    code = "fn tag(_n :: Int, _tags :: Map<String, Int>) = ()\nfn main() = tag(a: 1, b: 2)"
    assert errors(code)[0].helps == ["add 1 argument"]


@pytest.mark.parametrize(
    ("initial", "handler", "bars"),
    [
        ("0", "|state, from| (state, state)", "|state|"),
        ("0", "|_from, state| (state + 1, state)", "|state|"),
        ("(0, 1)", "|a, b| ((b, a), a + b)", "|(a, b)|"),
    ],
)
def test_unintended_reply_address_is_one_error(initial: str, handler: str, bars: str) -> None:
    service = SERVICE.replace("INITIAL", initial)
    assert f"name only the state: `do {bars}`" in help_of(service.replace("@", handler))
    assert errors(service.replace("@", bars + handler.rpartition("|")[2])) == []


@pytest.mark.parametrize(
    "lines",
    [
        "(:add, k) -> counter(n + k)\n    (:get, reply) -> send(reply, n)",
        "(:get, reply) -> send(reply, n)\n    (:add, k) -> counter(n + k)",
        "(:add, k) -> counter(n + k)\n    :stop -> ()",
        "(:add, k) -> send(self(), (:get, self(), k + 1))",
    ],
)
def test_tagged_messages_of_different_types_suggest_a_sum_type(lines: str) -> None:
    assert "a variant for each tag" in errors(COUNTER.replace("@", lines))[0].helps[0]
    corrected = "Add(k) -> counter(n + k)\n    Get(reply) -> send(reply, n)"
    assert errors(COUNTER.replace("@", corrected)) == []


def test_unrelated_error_in_a_tagged_arm_suggests_no_sum_type() -> None:
    lines = "(:add, k) -> counter(n + k)\n    (:print, _) -> println(1)"
    assert "sum type" not in help_of(COUNTER.replace("@", lines))


def test_message_with_its_own_pid_type_suggests_a_sum_type() -> None:
    definition = "type Message do Ping(Int, Pid<Message>) end"
    assert definition in help_of("fn main() = send(self(), (1, self()))")
    assert errors(f"{definition}\nfn main() = send(self(), Ping(1, self()))") == []


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("Trial.expire(user, after: 100)", "set the timer in a handler"),
        ("Timer.sleep(1)", "move this into a handler"),
        ("pid()", "declare a quick Python function with `:here`"),
    ],
)
def test_waiting_in_init_gets_the_remedy_for_its_cause(line: str, advice: str) -> None:
    assert help_of(ENTITY.replace("BODY", line)).endswith(advice)
