"""Warnings about discarded results (W0005), lost updates (W0004) and receive loops (W0018)."""

from pathlib import Path

import pytest

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.source import Source
from meshc.tools.formatter.file import format_source
from meshc.tools.ide.workspace import Workspace
from tests.support.builds import inputs_of, verified_build
from tests.unit.diagnostics.examples import reported


def marked(text: str) -> list[tuple[str, str]]:
    """Return the code and the marked text of each diagnostic."""
    text += "" if "fn main" in text else "\nfn main() = ()\n"
    return [(each.code, text[slice(*each.span)]) for each in reported({"main.mpl": text})]


def helps(text: str) -> list[str]:
    return [each.helps[0] for each in reported({"main.mpl": text})]


# ---------------------------------------------------------------- discarded results

CARTS = """\
struct Cart do
  items :: List<String>
end
interface Emptied do
  fn emptied(self) -> Self
end
impl Emptied for Cart do
  fn emptied(self) -> Cart = Cart { items: [] }
end
fn add(cart :: Cart, item :: String) = %{cart | items: cart.items.append(item)}
fn add_all(cart :: Cart, items :: List<String>) -> Cart do
  case items do
    [] -> cart
    item :: rest -> add_all(add(cart, item), rest)
  end
end
fn folded(cart :: Cart) = List.reduce(["a"], cart, add)
fn zero() = 0
fn plus(a, b) = a + b
fn pushed(items, item) = items.append(item)
fn counted(cart :: Cart) = Iter.from(cart.items) |> Iter.count
fn logged(cart :: Cart) do
  println("logged")
  cart
end
fn noisy_add(cart :: Cart) do
  let fuller = add(cart, "tea")
  println("added")
  fuller
end
fn checked_add(cart :: Cart, item :: String?) = %{cart | items: [item.unwrap()]}
fn ping(n :: Int) -> Int = if n > 0 do pong(n - 1) else 0 end
fn pong(n :: Int) -> Int do
  send(spawn(fn -> () end), ())
  ping(n)
end
fn validated(cart :: Cart) = if cart.items == [] do panic("empty") else cart end
fn required(item :: String?) = item.expect("missing")
fn first(items :: List<String>) do
  let [item] = items
  item
end
fn apply(f, cart :: Cart) -> Cart = f(cart)
fn drained(items :: Iter<Int>) = Iter.count(items)
fn nothing() = ()
fn spin(n) = spin(n + 1)
let hook = logged
fn hooked(cart :: Cart) = hook(cart)
@python("time.time") fn now() -> Float
fn run(cart :: Cart, n :: Int, callback :: Fun(Cart) -> Cart) do
  $
  cart
end
"""


@pytest.mark.parametrize(
    ("context", "value"),
    [
        ("$", 'add(cart, "tea")'),
        ("$", 'cart |> add("tea")'),
        ("$", "logged(cart).emptied()"),
        ("$", 'add_all(cart, ["tea"])'),
        ("$", "folded(cart)"),
        ("$", "plus(n, 1)"),
        ("$", "pushed([1], 2)"),
        ("$", "counted(cart)"),
        ("$", "zero() + 1"),
        ("$", "Math.abs(n)"),
        ("$", "DateTime.add(DateTime.utc_now(), 1, :day)"),
        ("$", "List.map([n], fn x -> x + 1 end)"),
        ("if n < 0 do $ end", "zero()"),
        ("if n < 0 do $ else () end", "%{cart | items: []}"),
        ("case n do\n 0 -> $\n _ -> cart\n end", 'add(cart, "tea")'),
        ("for item in cart.items do $ end", "add(cart, item)"),
        ("fn twice(x) = x * 2\n $", "twice(n)"),
        ('let with_tea = fn c -> add(c, "tea") end\n $', "with_tea(cart)"),
        ("$", "zero"),
        ("$", "noisy_add(cart)"),
        ("if n > 0 do $ end", "checked_add(cart, None)"),
    ],
)
def test_discarded_pure_result_gets_a_warning(context: str, value: str) -> None:
    assert marked(CARTS.replace("$", context.replace("$", value))) == [("W0005", value)]


@pytest.mark.parametrize(
    "statement",
    [
        "logged(cart)",
        "ping(n)",
        'noisy_add(add(cart, "tea"))',
        "let other = cart\n noisy_add(other)",
        "validated(cart)",
        "required(None)",
        "first(cart.items)",
        "Some(n).unwrap()",
        "apply(logged, cart)",
        "callback(cart)",
        "hooked(cart)",
        "List.map([cart], callback)",
        "List.map([cart], logged)",
        "drained(Iter.map(Iter.from([n]), pong))",
        "Iter.from([n]) |> Iter.map(pong) |> Iter.count",
        "let lines = Iter.from([n])\n Iterator.next(lines)",
        "let lines = Iter.from([n])\n Iter.next(lines)",
        "nothing()",
        "now()",
        "spin(n)",
        'File.delete("a").is_ok()',
        'let _ = add(cart, "tea")',
        "n > 0 and ping(n) > 0",
        "let show = fn c -> logged(c) end\n show(cart)",
        "case n do\n 0 -> ping(n)\n _ -> 0\n end",
    ],
)
def test_call_for_an_effect_or_a_panic_gets_no_warning(statement: str) -> None:
    assert marked(CARTS.replace("$", statement)) == []


def test_last_value_of_an_actor_is_discarded_unless_it_is_a_result() -> None:
    program = "fn next(n) = n + 1\nactor count(n :: Int) do\n receive do 1 -> {} end\nend"
    assert marked(program.format("next(n)")) == [("W0005", "next(n)")]
    assert marked(program.format('Err("no")')) == []


def test_collection_update_at_the_end_of_main_is_discarded() -> None:
    assert marked("fn main() do\n let xs = [1]\n xs.append(2)\nend") == [("W0005", "xs.append(2)")]


def test_discarded_watch_gets_a_warning() -> None:
    program = """\
@sharded service Room do
  fn init(_key :: String) = 0
  watch Size() :: Int do |n| n end
end
fn main() do
  Room.size("a")
  println("done")
end
"""
    assert helps(program) == [
        "`size` only creates a watch: pass it to `Watch.get` or `Watch.subscribe`"
    ]


@pytest.mark.parametrize("body", ["hi", "hi\n ()", "if true do hi end"])
def test_function_name_without_parentheses_suggests_a_call(body: str) -> None:
    program = f'fn hi() = println("hi")\nfn main() do\n {body}\nend'
    assert helps(program) == ["to call it, write `hi()`"]


def test_discarded_struct_update_suggests_a_let() -> None:
    (help_,) = helps(CARTS.replace("$", "%{cart | items: []}") + "fn main() = ()")
    assert "bind it with `let`" in help_
    assert "return" not in help_


def test_update_with_an_effect_is_known_in_other_modules() -> None:
    carts = 'pub fn add(items :: List<Int>) do\n println("added")\n items.append(1)\nend'
    main = 'import Carts\nfn main() do\n let xs = [1]\n Carts.add(xs)\n println("${xs}")\nend'
    assert [each.code for each in reported({"main.mpl": main, "carts.mpl": carts})] == ["W0005"]


def test_docstring_suggests_a_documentation_comment() -> None:
    (help_,) = helps('fn main() do\n  """Greet the user."""\n  println("hi")\nend')
    assert "`##`" in help_
    assert "return" not in help_


PURE, IMPURE = "n + 1", "Random.int(0..n)"
CALLER = "pub fn run() do\n  {}next(1)\n  ()\nend\n"


def project(body: str) -> dict[str, str]:
    return {
        "base": f"pub fn step(n :: Int) -> Int = {body}\n",
        "left": "import Base\npub fn next(n :: Int) = Base.step(n)\n" + CALLER.format(""),
        "main": "import Left\nfn main() = Left.run()\n" + CALLER.format("Left."),
    }


def test_build_checks_the_callers_again_only_if_purity_changes(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    Build(inputs_of(project(PURE)), ModuleStore()).compile()
    assert verified_build(inputs_of(project("n + 2"))).checked == ["Base"]
    assert verified_build(inputs_of(project(IMPURE))).checked == ["Base", "Left", "Main"]


def test_editor_follows_the_purity_of_a_callee_in_another_module() -> None:
    workspace = Workspace(inputs_of(project(PURE)))
    for body, codes in (PURE, ["W0005"] * 2), (IMPURE, []), (PURE, ["W0005"] * 2):
        workspace.change("base.mpl", "base.mpl", project(body)["base"])
        assert [d.code for each in workspace.analyses().values() for d in each.diagnostics] == codes


def test_editor_follows_the_purity_of_a_callee_when_the_caller_is_cached() -> None:
    text = CALLER.format("") + "fn main() = run()\n\nfn next(n :: Int) -> Int = {}\n"
    workspace = Workspace(inputs_of({"main": text.format(IMPURE)}))
    for body, codes in (IMPURE, []), (PURE, ["W0005"]), (IMPURE, []):
        workspace.change("main.mpl", "main.mpl", text.format(body))
        assert [d.code for d in workspace.analyses()["main.mpl"].diagnostics] == codes
    assert workspace.reused_groups("main.mpl") == 2


# ---------------------------------------------------------------- a leading minus

NET = "fn roll() = Random.int(1..7)\nfn net(n :: Int) -> Int do\n  {}\nend\n"


@pytest.mark.parametrize(
    "lines",
    [
        "roll()\n  + roll()\n  - roll()",
        "roll()\n  -roll()",
        "Math.abs(n)\n- 1",
        "if n > 0 do roll() else 2 end\n  - n",
        "let sum = roll()\n  -roll()\n  sum",
        "let sum = roll()\n  -n",
        "let n = n + roll()\n    -n / 10",
        "let n = n + roll()\n  - n / 10",
        "return roll()\n  - n",
    ],
)
def test_leading_minus_gets_a_warning_before_and_after_formatting(lines: str) -> None:
    text = NET.format(lines) + "fn main() = ()\n"
    formatted = format_source(Source("main.mpl", text))
    assert formatted is not None
    assert format_source(Source("main.mpl", formatted)) == formatted
    for version in text, formatted:
        assert helps(version) == ["to subtract, put the `-` at the end of the previous line"]


@pytest.mark.parametrize(
    "lines",
    [
        "let m = roll()\n  -m",
        "let m = roll()\n  - m",
        "let n = n * 2\n  -n + 1",
        "let _ = roll()\n  -1",
        'println("a")\n  -n',
        'println("a")\n  - n',
        "if n > 0 do return n end\n  -1",
    ],
)
def test_negated_result_gets_no_warning(lines: str) -> None:
    assert marked(NET.format(lines)) == []


def test_leading_minus_after_an_arm_suggests_the_subtraction() -> None:
    text = NET.format("case n do\n    0 -> roll()\n      - n\n    _ -> 1\n  end") + "fn main() = ()"
    assert helps(text) == ["to subtract, put the `-` at the end of the previous line"]


def test_leading_minus_after_a_definition_suggests_the_subtraction() -> None:
    (help_,) = helps("fn net(n) = n * 2\n  - 1\nfn main() = ()")
    assert help_.startswith("to subtract")


# ---------------------------------------------------------------- lost updates

UPDATE = 'let n = n + 1\n println("${n}")'


def counting(body: str) -> str:
    return f"fn count(n :: Int, xs :: List<Int>) do\n{body.replace('@', UPDATE)}\nend\n"


@pytest.mark.parametrize(
    "body",
    [
        "if n > 0 do\n @\n end\n n",
        "for x in xs do\n if x > 0 do\n @\n end\n end\n n",
        "for _ in xs do\n @\n break\n end\n n",
        'if n > 0 do\n let n = 0\n println("${n}")\n end\n n',
        "while n < 9 do\n @\n end",
        "while true do\n receive do\n 1 ->\n @\n end\n end",
        "case xs do\n [] -> ()\n _ ->\n @\n end\n n",
        "receive do\n 1 ->\n @\n end\n count(n, xs)",
        "List.map(xs, fn _ ->\n @\n end)\n n",
        "let n = 0\n for _ in xs do\n @\n end",
    ],
)
def test_update_that_its_block_reads_gets_a_warning(body: str) -> None:
    assert ("W0004", "n") in marked(counting(body))


def test_update_in_a_tuple_pattern_gets_a_warning() -> None:
    body = 'if n > 0 do\n let (m, n) = (n, n + 1)\n println("${m}")\n end\n n'
    assert marked(counting(body)) == [("W0004", "(m, n)")]


@pytest.mark.parametrize(
    "body",
    [
        "if n > 0 do\n @\n return n\n end\n n",
        "if n > 0 do\n if n > 1 do\n @\n end\n return 0\n end\n n",
        'if n > 0 do\n @\n else\n println("${n}")\n end\n xs',
        "for _ in xs do\n @\n end",
        "if n > 0 do\n @\n end\n let n = 1\n n",
        "let m = if n > 0 do\n @\n n\n else 0 end\n m + n",
        "for n in xs do\n @\n end\n n",
        'if n > 0 do\n let n = "${n}"\n println(n)\n end\n n',
    ],
)
def test_shadowing_that_loses_nothing_gets_no_warning(body: str) -> None:
    assert marked(counting(body)) == []


# ---------------------------------------------------------------- receive loops

AFTER = '\n println("stopped")\nend\n'


@pytest.mark.parametrize(
    "program",
    [
        "fn f(n) do\n receive do 1 -> f(n + 1) end" + AFTER,
        "actor f(n) do\n receive do\n 0 -> ()\n _ -> f(n + 1)\n end" + AFTER,
        "fn f(n) do\n receive do m -> if m > 0 do f(n + 1) end end" + AFTER,
        "fn f(n) do\n let m = receive do m -> m end\n if m == 0 do return end\n f(n + 1)" + AFTER,
        "fn next() = receive do 1 -> () end\nfn f(n) do\n next()\n f(n + 1)" + AFTER,
        "fn g(n) = receive do 1 -> f(n) end\nfn f(n) do\n g(n + 1)" + AFTER,
        'fn f(n) -> Int do\n let r = receive do 1 -> f(n + 1) end\n println("a")\n r\nend',
        "fn f(n) -> () ! String do\n receive do\n 0 -> ()\n _ -> f(n + 1)?\n end\n Ok(())\nend",
        "fn f(n) do\n receive do\n 0 -> Ok(n)\n _ ->\n let r = f(n + 1)?\n Ok(r)\n end\nend",
        "fn g() do\n fn f(n) do\n receive do 1 -> f(n + 1) end" + AFTER + " f(0)\nend",
    ],
)
def test_receive_loop_without_a_tail_call_gets_a_warning(program: str) -> None:
    assert [(code, text[1:]) for code, text in marked(program)] == [("W0018", "(n + 1)")]


@pytest.mark.parametrize(
    "program",
    [
        "fn f(n) = receive do 1 -> n |> f() end",
        "fn f(n) = receive do m -> if m > 0 do f(n + 1) end end",
        "fn f(n) = if n == 0 do [] else receive do x -> x :: f(n - 1) end end",
        "fn f() = receive do\n 0 -> 0\n m -> m + f()\n end",
        "fn f(n) do\n if n > 0 do receive do 1 -> f(n - 1) end end" + AFTER,
        "fn f(n) do\n if n == 0 do return end\n receive do 1 -> f(n - 1) end" + AFTER,
        "fn f(0) = ()\nfn f(n) do\n receive do 1 -> f(n - 1) end" + AFTER,
        "fn f(n) do\n receive do 1 -> spawn(fn -> f(n) end) end" + AFTER,
        "fn f(n) do\n f(n + 1)" + AFTER,
    ],
)
def test_tail_call_or_bounded_recursion_gets_no_warning(program: str) -> None:
    assert marked(program) == []
