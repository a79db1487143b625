"""A struct literal either keeps the fields of another build, or `meshc compat` names it."""

from collections.abc import Callable, Collection, Iterator
from types import GeneratorType
from typing import Any

import msgpack
import pytest

from meshc.effects import analyse
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import ALL_PASSES, generate
from meshc.source import Source
from meshc.syntax import parse
from meshc.types import infer
from meshrt.cluster.terms.stored import decode_term, encode_term, unknown_fields_of
from meshrt.values import TYPES
from tests.unit.durable.schema.programs import compare, edited, field

PROGRAM = """
struct Wallet do
  cents :: Int
end deriving(Json)

HELPERS

@sharded service Account do
  fn init(_name :: String) = Wallet { cents: 0 }
  MEMBER
end
"""
FROZEN = field("Wallet", "frozen :: Bool = false")
ADD = "Wallet { cents: w.cents + n }"

HELPERS = {
    "add(": f"fn add(w :: Wallet, n :: Int) = {ADD}",
    "create(": "fn create(cents :: Int) = Wallet { cents }",
    "total(": "fn total(w :: Wallet) = w.cents",
    "step(": f"fn step(w :: Wallet, n :: Int) = if n < 0 do (w, 0) else ({ADD}, 1) end",
    "checked(": f"""fn checked(w :: Wallet, n :: Int) -> Result<Wallet, String> do
  if n < 0 do return Err("negative") end
  Ok({ADD})
end""",
    "nested(": """fn nested(w :: Wallet, n :: Int) -> Result<Wallet, String> do
  let next = checked(w, n)?
  Ok(%{next | cents: next.cents + 0})
end""",
    "outcome(": f"""struct Outcome do wallet :: Wallet end
fn outcome(w :: Wallet, n :: Int) = Outcome {{ wallet: {ADD} }}""",
    "clauses(": f"fn clauses(w :: Wallet, 0) = w\nfn clauses(w :: Wallet, n) = {ADD}",
    "mixed(": f"fn mixed(w :: Wallet, n) = if n == 0 do Wallet {{ cents: 0 }} else {ADD} end",
    "repeat(": f"fn repeat(w :: Wallet, n) = if n == 0 do w else repeat({ADD}, 0) end",
    "parse(": "fn parse(text :: String) = Json.decode(text).unwrap()",
    "OPENING": "let OPENING = Wallet { cents: 0 }",
}


def cast(body: str, state: str = "w") -> str:
    return f"cast Run(n :: Int) do |{state}|\n{body}\nend"


def call(body: str) -> str:
    return f"call Run(n :: Int) :: Int do |w|\n{body}\nend"


# Each member turns a wallet with 5 cents and the argument 2 into one with 7 cents.
KEEPING = [
    cast(ADD),
    call(f"({ADD}, 1)"),
    call(f"let next = {ADD}\nlet result = (next, next.cents)\nresult"),
    call(f"let (next, reply) = ({ADD}, 1)\n(next, reply)"),
    call(f"if n > 0 do return ({ADD}, 1) end\n(w, 0)"),
    call(f"for i in [n] do\nif i > 0 do return ({ADD}, 1) end\nend\n(w, 0)"),
    call(f"case n do\n0 -> (w, 0)\n_ -> (if n < 0 do w else {ADD} end, 1)\nend"),
    cast("let cents = w.cents + n\nWallet { cents }"),
    cast("let w = w.cents\nWallet { cents: w + n }"),
    cast("Wallet { cents: cents + n }", "Wallet { cents }"),
    cast("let Wallet { cents: old } = w\nWallet { cents: old + n }"),
    cast("case (n, w) do\n(m, Wallet { cents } as _all) -> Wallet { cents: cents + m }\nend"),
    cast("Wallet { cents: if w.cents == 5 do 7 else n end }"),
    cast("let v = %{w | cents: w.cents + n}\nWallet { cents: v.cents }"),
    cast("let v = Wallet { cents: w.cents }\n%{v | cents: v.cents + n}"),
    cast("Wallet { cents: total(w) + n }"),
    cast("add(w, n)"),
    cast("w |> add(n)"),
    cast("create(w.cents + n)"),
    cast("clauses(w, n)"),
    cast("outcome(w, n).wallet"),
    call("step(w, n)"),
    call("case nested(w, n) do\nOk(next) -> (next, 1)\nErr(_) -> (w, 0)\nend"),
    cast("case checked(w, -1) do\nOk(next) -> next\nErr(_) -> add(w, n)\nend"),
    f"call Run(n :: Int) :: Int do |w, reply|\nif n < 0 do send(reply, 1) end\n{ADD}\nend",
    f"receive do |w|\nn -> {ADD}\nend",
    "fn resume(w) = Wallet { cents: w.cents + 2 }",
]

# Each has the kind of code that `meshc compat` names.
RESETTING = [
    (cast("Wallet { cents: 7 }"), "literal"),
    (cast("if w.cents > 0 do Wallet { cents: n + 5 } else w end"), "literal"),
    (cast("let (_old, new) = (w.cents, n + 5)\nWallet { cents: new }"), "literal"),
    (cast("let w = Wallet { cents: 5 }\n" + ADD), "literal"),
    (cast("%{OPENING | cents: w.cents + n}"), "literal"),
    (cast("create(n + 5)"), "literal"),
    (cast("mixed(w, n)"), "literal"),
    (cast("repeat(w, n)"), "literal"),
    (cast(f"[n].reduce(w, fn w, n -> {ADD} end)"), "literal"),
    (cast('Wallet.from_json("{\\"cents\\": 7}").unwrap()'), "decoder"),
    (cast('Json.decode("{\\"cents\\": 7}").unwrap()'), "decoder"),
    (cast('parse("{\\"cents\\": 7}")'), "decoder"),
]


def program(member: str) -> str:
    used = member + HELPERS["nested("] * ("nested(" in member)
    helpers = "\n".join(text for name, text in HELPERS.items() if name in used)
    return edited(PROGRAM, "HELPERS", helpers, "MEMBER", member)


def report(text: str, *edits: str) -> list[str]:
    return compare(text, edited(text, *(edits or FROZEN)))


Run = Callable[[str, Collection[str], bool], Any]


@pytest.fixture
def run(monkeypatch: pytest.MonkeyPatch) -> Iterator[Run]:
    """Provide a function that applies a member to a wallet, which may have an unknown field."""
    before = set(TYPES)
    monkeypatch.setattr("meshrt.cluster.sharding.definition.SERVICES", {})
    monkeypatch.setattr("meshrt.cluster.sharding.definition.KEYS_OF", {})

    def apply(member: str, disabled: Collection[str], is_extended: bool) -> Any:
        source = Source("skew.mpl", program(member))
        typed, _ = infer(ModuleScope("Skew", source, parse(source)[0], entry=True), {})
        assert not typed.errors
        names: dict[str, Any] = {}
        exec(compile(generate(typed, analyse([typed]), disabled), "skew.mpl", "exec"), names)
        names["OPENING"] = names["Wallet"](0)
        term = msgpack.unpackb(encode_term(names["Wallet"](5)), strict_map_key=False)
        state = decode_term(msgpack.packb(term | ({"frozen#abcdef": True} if is_extended else {})))
        if "Account_resume" in names:
            result = names["Account_resume"](None, state)
        else:
            handler = names.get("Account_on_run") or names["Account_on_message"]
            result = handler(None, state, *[None] * ("reply|" in member), 2)
        if isinstance(result, GeneratorType):
            with pytest.raises(StopIteration) as stop:
                next(result)
            result = stop.value.value
        assert state.cents == 5
        return result[0] if isinstance(result, tuple) else result

    yield apply
    for name in TYPES.keys() - before:
        if name.startswith("Skew."):
            del TYPES[name]


@pytest.mark.parametrize("member", KEEPING)
def test_literal_that_continues_the_state_keeps_unknown_fields(run: Run, member: str) -> None:
    for disabled, is_extended in [((), True), (ALL_PASSES, True), ((), False)]:
        state = run(member, disabled, is_extended)
        assert (state.cents, bool(unknown_fields_of(state))) == (7, is_extended)
    assert report(program(member)) == ["safe: field Main.Wallet.frozen was added with a default"]


@pytest.mark.parametrize(("member", "kind"), RESETTING)
def test_other_value_inherits_nothing_and_is_named(run: Run, member: str, kind: str) -> None:
    state = run(member, (), True)
    assert (state.cents, unknown_fields_of(state)) == (7, set())
    (line,) = report(program(member))
    assert line.startswith("staged: field Main.Wallet.frozen was added with a default, but the old")
    assert f"resets it in the {kind} at main.mpl:" in line


def test_literal_of_a_function_is_named_if_another_call_does_not_continue_the_state(
    run: Run,
) -> None:
    member = call("(add(w, n), add(w, 0).cents)")
    assert unknown_fields_of(run(member, (), True))
    assert "the literal at main.mpl:6:33" in report(program(member))[0]


def test_only_the_literals_of_the_build_without_the_field_count() -> None:
    updating, resetting = program(cast("%{w | cents: n}")), program(cast("Wallet { cents: n }"))
    assert compare(updating, edited(resetting, *FROZEN))[0].startswith("safe")
    assert compare(edited(resetting, *FROZEN), updating)[0].startswith("safe")
    assert compare(edited(updating, *FROZEN), resetting) == [
        "staged: field Main.Wallet.frozen was removed, and had a default, but the new build "
        "resets it in the literal at main.mpl:11:1"
    ]


CART = """
struct Item do
  count :: Int
end
struct Note do
  text :: String
end
struct Cart do
  items :: List<Item> = []
  last :: Item = Item { count: 0 }
end
fn first() = Item { count: 1 }
@entity service Shop do
  fn init(_name :: String) = Cart { items: [first()] }
  cast Tell(_note :: Note) do |cart| cart end
  cast Put(item :: Item) do |cart| %{cart | last: item} end
end
fn main() = Shop.tell("a", Note { text: "" })
"""
PUT = "%{cart | last: item}"


@pytest.mark.parametrize(
    ("edits", "places"),
    [
        ((), []),
        ((PUT, "%{cart | last: Item { count: cart.last.count + item.count }}"), ["16:51"]),
        ((PUT, "%{cart | items: cart.items.map(fn i -> Item { count: i.count } end)}"), ["16:75"]),
        ((PUT, "Cart { items: cart.items }"), ["10:18"]),
        ((PUT, "%{cart | last: first()}"), ["12:14"]),
        (('Shop.tell("a", Note { text: "" })', 'Shop.put("a", Item { count: 2 })'), ["18:27"]),
        (
            ("  cast Tell", "  fn upgrade(n :: Int) = Cart { last: Item { count: n } }\ncast Tell"),
            [],
        ),
        (
            (
                "  cast Tell",
                "  fn upgrade(i :: Item) = Cart { last: Item { count: 1 } }\ncast Tell",
            ),
            ["15:40"],
        ),
        (("fn main", '@python("dict") fn load() -> Item\nfn main'), ["18:9"]),
    ],
)
def test_nested_struct_is_staged_by_each_creation_that_can_replace_it(
    edits: tuple[str, ...], places: list[str]
) -> None:
    (line,) = report(edited(CART, *edits), *field("Item", "gift :: Bool = false"))
    assert [word[9:] for word in line.split() if word.startswith("main.mpl:")] == places
    assert line.startswith("staged" if places else "safe")


def test_struct_outside_of_states_is_safe() -> None:
    assert report(CART, *field("Note", "urgent :: Bool = false"))[0].startswith("safe")
