"""Code actions: each one makes the expected edit, and the result compiles."""

import pytest

from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, offered

SHOP = "fn secret() = 1\n\npub fn gross(cents :: Int) -> Int = cents + secret()\n"
MAIN = '\n\nfn main() = println("")\n'


CASES = {
    "Add the missing arms": (
        "type By do\n  Nothing\n  Percent(Int)\n  Off(cents :: Int, why :: String)\nend\n\n"
        "fn f(by :: By) -> Int do\n  ca¦se by do\n    Nothing -> 0\n  end\nend",
        '    Nothing -> 0\n    Percent(_) -> panic("not implemented yet")\n'
        '    Off(cents, why) -> panic("not implemented yet")\n  end',
    ),
    "Replace with `gross`": (
        "fn gross(n) = n + 1\n\nfn f() = gro¦s(1)",
        "fn f() = gross(1)",
    ),
    "Import `gross` from `Shop`": ("fn f() = gro¦ss(1)", "from Shop import gross\n\nfn f()"),
    "Remove this import": ("from Shop import gro¦ss\n\nfn f() = 1", "fn f() = 1"),
    "Replace with `Some(n / 2)`": ("fn f(n :: Int) -> Int? = n ¦/ 2", "= Some(n / 2)"),
    "Replace with `n.to_string()`": (
        'fn f(n :: Int) -> String = "a" <> ¦n',
        '"a" <> n.to_string()',
    ),
    "Replace with `2.0`": ("fn f(n :: Float) = n\n\nfn g() = f(¦2)", "fn g() = f(2.0)"),
    "Create function `subtract`": (
        "fn f(n :: Int) -> Int do\n  sub¦tract(n, 2)\nend",
        '\nfn subtract(n :: Int, b :: Int) -> Int do\n  panic("not implemented yet")\nend',
    ),
    "Add the missing methods": (
        "interface Shown do\n  fn shown(self, n :: Int) -> String\nend\n\n"
        "struct Item do\n  n :: Int\nend\n\n"
        "im¦pl Shown for Item do\nend",
        '  fn shown(self, arg1) -> String do\n    panic("not implemented yet")\n  end\nend',
    ),
    "Add type annotations": (
        "fn a¦dd(a, b) do\n  a + b + 1\nend",
        "fn add(a :: Int, b :: Int) -> Int do",
    ),
    "Add the missing fields": (
        'struct Item do\n  name :: String\n  cents :: Int\nend\n\nfn f() = It¦em { name: "a" }',
        'Item { name: "a", cents: 0 }',
    ),
    "Derive `Json` for `Item`": (
        "struct Item do\n  n :: Int\nend\n\nfn f(i :: Item) = Json.encode(¦i)",
        "end deriving(Json)",
    ),
    "Derive `Hash` for `Shape`": (
        "type Shape do\n  Dot\nend deriving(Json)\n\n"
        "fn key<T>(x :: T) where T: Hash = x\n\nfn f() = key(D¦ot)",
        "end deriving(Debug, Eq, Hash, Json, Ord)",
    ),
    "Remove this arm": (
        "fn f(n :: Int) do\n  case n do\n    _ -> 1\n    ¦2 -> 3\n  end\nend",
        "    _ -> 1\n  end",
    ),
    "Extract variable": (
        'fn f(n :: Int) do\n  println("${¦n * 2¦}")\nend',
        '  let value = n * 2\n  println("${value}")',
    ),
    "Extract function": (
        'fn f(n :: Int) do\n  println("${¦n * 2¦}")\nend',
        "fn extracted(n :: Int) -> Int do\n  n * 2\nend",
    ),
    "Inline `a`": ("fn g() = 1\n\nfn f() do\n  let ¦a = g()\n  g() + a\nend", None),
    "Convert to a pipe": (
        "fn g(n) = n + 1\n\nfn h(n, m) = n + m\n\nfn f(x :: Int) = h¦(g(x), 1)",
        "= x |> g() |> h(1)",
    ),
    "Convert to calls": (
        "fn g(n) = n + 1\n\nfn h(n, m) = n + m\n\nfn f(x :: Int) = x |> g() ¦|> h(1)",
        "= h(g(x), 1)",
    ),
    "Convert to interpolation": (
        'fn f(n :: Int) = "n = " ¦<> n.to_string()',
        'fn f(n :: Int) = "n = ${n}"',
    ),
    "Handle `Ask` in `clerk`": (
        "type R do\n  Add(Int)\n  Ask\nend\n\nactor clerk(sum :: Int) do\n  receive do\n"
        "    Add(n) -> clerk(sum + n)\n  end\nend\n\n"
        "fn f() = send(spawn(clerk, 0), ¦Ask)",
        "    Ask -> clerk(sum)\n",
    ),
    "Create handler `Refund`": (
        "service Till do\n  fn init(n :: Int) = n\nend\n\n"
        "fn f(till) do\n  let left :: Int = Till.ref¦und(till, 5)\n  left\nend",
        "  call Refund(a :: Int) :: Int do |state|\n",
    ),
    "Replace with `f()?`": (
        "fn f() -> Int!String = Ok(1)\n\nfn g(n :: Int) -> Int!String = Ok(n)\n\n"
        "fn h() -> Int!String do\n  g(¦f())\nend",
        "  g(f()?)\n",
    ),
    "Unwrap with `case`": (
        "fn f(n :: Int) -> Int? = Some(n)\n\nfn g() -> Int do\n  ¦f(1)\nend",
        "  case f(1) do\n    Some(value) -> value\n"
        '    None -> panic("not implemented yet")\n  end\nend',
    ),
    "Supervise in `Shop`": (
        "service Till do\n  fn init(n :: Int) = n\nend\n\n"
        "supervisor Shop do\n  strategy: one_for_one\nend\n\n"
        'fn f() do\n  Till.sta¦rt(0)\n  println("open")\nend',
        "  child till do\n    start: fn -> Till.start(0) end\n"
        "    restart: permanent\n  end\nend\n\n"
        "fn f() do\n  println",
    ),
    "Add a timeout": (
        "actor clerk(sum :: Int) do\n  rec¦eive do\n    n -> clerk(sum + n)\n  end\nend",
        "    n -> clerk(sum + n)\n    after 5000 -> clerk(sum)\n",
    ),
}


@pytest.mark.parametrize("title", CASES)
def test_code_action_makes_the_expected_edit(shared: Editor, title: str) -> None:
    main, expected = CASES[title]
    (shared.root / "shop.mpl").write_text(SHOP)
    if expected is None:
        # Inlining would move the call past another call.
        assert title not in offered(shared, main + MAIN)
        return
    assert expected in apply_action(shared, main + MAIN, title)


def test_inline_variable_replaces_its_use(shared: Editor) -> None:
    main = "fn g(n) = n + 1\n\nfn f() do\n  let ¦a = g(1)\n  g(a)\nend"
    assert "fn f() do\n  g(g(1))\nend" in apply_action(shared, main + MAIN, "Inline `a`")


def test_quick_fix_adds_pub_in_another_file(shared: Editor) -> None:
    (shared.root / "shop.mpl").write_text(SHOP)
    apply_action(
        shared,
        f"from Shop import sec¦ret\n\nfn f() = secret(){MAIN}",
        "Add `pub` to `secret` in `Shop`",
    )
    assert (shared.root / "shop.mpl").read_text() == f"pub {SHOP}"


def test_organize_imports_removes_unused_names(shared: Editor) -> None:
    (shared.root / "shop.mpl").write_text("pub fn a() = 1\n\npub fn b() = 2\n")
    main = f"from Shop import a, b¦\n\nfn f() = a(){MAIN}"
    result = apply_action(shared, main, "Remove unused imports", ["source.organizeImports"])
    assert result.startswith("from Shop import a\n")


def test_action_is_not_offered_if_its_result_does_not_compile(shared: Editor) -> None:
    found = offered(shared, f'fn f(n :: Int) -> String do\n  gro¦s(1, n, "")\nend{MAIN}')
    assert "Replace with `gross`" not in found
