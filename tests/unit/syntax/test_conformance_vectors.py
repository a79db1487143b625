"""Parser conformance vectors: accepted syntax, rejected syntax and operator precedence.

`⏎` represents a newline.
"""

import pytest

from tests.unit.syntax.tree_dump import dumped, messages

ACCEPTED = [
    "case x do⏎ 1 -> 2; _ -> 3⏎end",
    "return return",
    "x |> return",
    "case x do⏎ 1 -> 2; _ -> 3⏎end",
    "struct S do table :: String end",
    "let a = 1 let b = 2",
    "let a=1;let b=2;",
    "let a = b⏎ |> c",
    "let a = b |>⏎ c",
    "f(1 +⏎ 2)",
    "[⏎1,⏎2⏎]",
    "f(⏎)",
    "g(fn 0 -> 1⏎ | n -> n⏎ end)",
    "f(a⏎.b)",
    "f(case p do⏎ 1 ->⏎ 2⏎end)",
    "f(fn a ->⏎ a⏎end)",
    "f(receive do⏎ n -> 1⏎ after 5 -> 2⏎end)",
    "f (x)",
    "f(x)(y)[0].z?",
    "f(x, k: 1, j: 2,)",
    "f(k:1)",
    "f(:k)",
    "Node.spawn(x)",
    "Jar { lid: 1 size: 2, }",
    "%{jar | lid: 2}",
    "%{}",
    "json { a: 1 b: [2] }",
    "(1,)",
    "if a do 1 else if b do 2 else 3 end",
    "if f() do 1 end",
    "case x do 1 -> 2 _ -> 3 end",
    "case x do⏎ 1 -> do⏎ let y = 2⏎ y⏎ end⏎end",
    "case x do Err(e) -> do return e end end",
    "case x do a :: b :: c as d -> a end",
    "case x do -1 -> 2⏎ - 3 -> 4 end",
    "case x do 1 | 2 -> 3 end",
    "case x do Lid.Shut -> 0 Lid.Open(w) -> 1 end",
    "let (a, (b, _)) = c",
    "for {k, v} in m when v > 1 do k end",
    "for x in xs when (ok(x)) do x end",
    "receive do⏎ n -> 1⏎ after 5 -> 2 end",
    "f(x) do |a, b :: Int| a end",
    "f(x) do | | 1 end",
    "let f = fn -> 1 end",
    "let f = fn do 1 end",
    "let f = fn a, b when a > b -> a end",
    "let f = fn Some(a) -> a | None -> 0 end",
    "let f = fn 0 -> 1 | n do n end end",
    "let f = fn((a, b), c) -> a end",
    "x |12> f()",
    "fn f(x) -> Int when x > 0 = x",
    "fn f<T>(x :: T) where T: Show, T: Eq do x end",
    "@cluster(2) pub fn f() = 1",
    "struct S do a :: Int b :: Int end",
    "type T do A B(Int) C(w :: Int) end deriving(Eq,)",
    "type T<A> = (A, Fun(A) -> A?)",
    "interface I<T> do type E fn a(self) -> Self.E end",
    "service S do call G :: Int do (1, 2) end end",
    "supervisor S do strategy: x max_restarts: 1; child c do start: f end end",
    "from A import (b,⏎c,⏎)",
    "x(from)",
    "fn f(x :: Map<String, List<Int?>>!String) = x",
    '"a #{"b #{c}"} ${d}"',
    '"\\#{a}"',
    "~r/a\\/b/ims",
    "#= a #= b =# c =# x",
    "case x do M.Lid.Shut -> 0 end",
]

REJECTED = [
    "a = 1",
    "a += 1",
    "f(k: 1, x)",
    "f(k:v)",
    "f(:K)",
    "t.0",
    "Jar { lid size }",
    "Jar⏎{ lid: 1 }",
    "%{a: 1}",
    "%{1 => 2 3 => 4}",
    "(,)",
    "[1 2]",
    "if a do 1 else if b do 2 end end",
    "if f(g() do 1 end) do 2 end",
    "case x do Err(e) -> let a = e end",
    "case x do -1 -> 2 - 3 -> 4 end",
    "case x do 1|2 -> 3 end",
    "case x do [h | t] -> 0 end",
    'case x do "a#{b}" -> 0 end',
    "f do 1 end",
    "f(x) do || 1 end",
    "service S do cast R() do |s|0 end end",
    "let f = fn (a, b), c -> a end",
    "let f = fn(a) -> Int do a end",
    "let f = def(a) -> a end",
    "link p",
    "self(1)",
    "x |1> f()",
    "x ? 1 : 2",
    "fn f(x) when x > 0 -> Int = x",
    "fn f<T: Show>(x :: T) do x end",
    "fn f(x = 1) do x end",
    "fn empty?(x) = x",
    "pub let x = 1",
    "pub actor a() do 1 end",
    "pub @cluster fn f() = 1",
    "@cluster() fn f() = 1",
    "struct S do a :: Int, b :: Int end",
    "type T do A | B end",
    "type T = A | B",
    "impl I for T<Int> do end",
    "impl T do end",
    "interface I do fn a(self) = 1 end",
    "service S do call G() -> Int do |s| (s, s) end end",
    "supervisor S do strategy:one_for_one end",
    "from A import *",
    "from A",
    "import A, B",
    "fn f(x :: (Int, Int)??) = x",
    "fn f(x :: Fun(Int)) = x",
    "fn f(x :: Int??) = x",
    "let x :: List<Int>= y",
    '"#{}"',
    '"#{a b}"',
    "~r/a/x",
    "#==== ruler",
    "else",
]

# Syntax that the original Mesh compiler rejects and this parser accepts, with the reason. No
# extension changes the meaning of a program that the original compiler accepts.
EXTENSIONS = [
    ("for (a, b) in ps do a end", "tuple patterns in `for` are an extension"),
    ("let a = b⏎ + c", "a line that starts with a binary operator continues the expression"),
    ("let a =⏎ b", "a newline after `=` is ignored"),
    ("a⏎.b", "a line that starts with `.` continues the expression"),
    ("if a⏎do 1 end", "the `do` of a header may be on the next line"),
    ("case x do⏎ 1 ->⏎ 2⏎end", "the body of an arm may be on the next line"),
    ("f(case x do -1 -> 2⏎ -3 -> 4 end)", "newlines are significant in a nested block"),
    ("f(case x do a -> b⏎ (c, d) -> e end)", "newlines are significant in a nested block"),
    ("case x do [] -> 0 end", "list patterns of a fixed length are an extension"),
    ("case x do :a -> 0 end", "atom patterns are supported"),
    ("case x do Jar { lid: l } -> 0 end", "struct patterns are supported"),
    ("let Some(a) = b", "`let` supports constructor patterns"),
    ("for x in xs when ok(x) do x end", "trailing closures are disabled in guards"),
    ("receive do⏎ n -> 1⏎ after 5 -> 2⏎end", "`end` may be on its own line"),
    ("receive do⏎ n -> do 1 end⏎end", "the body of an arm may be a block, as in `case`"),
    ("f(x) do⏎ |a| a end", "the parameters of a trailing closure may be on the next line"),
    ("monitor(p)", "`monitor` can be called like a function"),
    ("fn f(x) when ok(x) do x end", "trailing closures are disabled in guards"),
    ("pub⏎fn f() = 1", "a newline after `pub` is ignored"),
    ("@cluster⏎fn f() = 1", "a decorator may be on its own line"),
    ("let x :: Map<⏎ Int, Int> = y", "a newline after `<` and after a comma is ignored"),
    ("x.type", "external rows and messages often have a field named `type`"),
    ('json { "a": 1 }', "external JSON has keys such as `content-type`"),
    ("json { type: 1 }", "external JSON often has a key named `type`"),
]

GROUPING = [
    ("a |> f == b", "a |> (f == b)"),
    ("a |> f + 1 |> g", "(a |> (f + 1)) |> g"),
    ("a or b and c", "a or (b and c)"),
    ("a == b and c != d", "(a == b) and (c != d)"),
    ("not a == b", "(not a) == b"),
    ("not a and b", "(not a) and b"),
    ("-a.b", "-(a.b)"),
    ("-a * b", "(-a) * b"),
    ("a < b < c", "(a < b) < c"),
    ("0..n + 1", "0..(n + 1)"),
    ("a..b..c", "(a..b)..c"),
    ("a < b..c", "a < (b..c)"),
    ("a <> b + c", "a <> (b + c)"),
    ("a ++ b <> c", "(a ++ b) <> c"),
    ("a - b - c", "(a - b) - c"),
    ("a * b % c", "(a * b) % c"),
    ("a + b * c", "a + (b * c)"),
    ("!f(x)?", "!(f(x)?)"),
    ("a |2> f(b) |> g", "(a |2> f(b)) |> g"),
    ("a == b == c", "(a == b) == c"),
    ("a || b && c", "a || (b && c)"),
]


def test_no_vector_is_missing() -> None:
    extensions = [source for source, _ in EXTENSIONS]
    assert len({*ACCEPTED, *REJECTED, *extensions}) == 147
    assert len(GROUPING) == 21
    assert all(reason for _, reason in EXTENSIONS)


@pytest.mark.parametrize("source", ACCEPTED)
def test_valid_syntax_is_accepted(source: str) -> None:
    assert messages(source.replace("⏎", "\n")) == []


@pytest.mark.parametrize("source", REJECTED)
def test_invalid_syntax_gets_one_error(source: str) -> None:
    found = messages(source.replace("⏎", "\n"))
    assert len(found) == 1, found


@pytest.mark.parametrize(("source", "reason"), EXTENSIONS)
def test_extension_is_accepted(source: str, reason: str) -> None:
    assert messages(source.replace("⏎", "\n")) == [], reason


@pytest.mark.parametrize(("source", "grouped"), GROUPING)
def test_precedence_and_associativity(source: str, grouped: str) -> None:
    assert dumped(source) == dumped(grouped)


@pytest.mark.parametrize(("source", "grouped"), GROUPING)
def test_dump_parses_to_the_same_ast(source: str, grouped: str) -> None:
    assert dumped(dumped(source)) == dumped(source)
