"""Bounds with arguments and associated types."""

from collections.abc import Callable
from typing import Any

import pytest

from meshc.types.terms.print import show_scheme

Check = Callable[[str], Any]

PRELUDE = """
interface Container do
  type Item
  fn first(self) -> Self.Item
end
interface Handles<E> do
  fn handle(self, event :: E) -> String
end
struct One<T> do
  value :: T
end
struct Wrap<C> do
  inner :: C
end
impl Container for One do
  type Item = T
  fn first(self) = self.value
end
impl Handles<Int> for String do
  fn handle(self, event) = self
end
"""
WRAP = """
impl Container for Wrap where C: Container do
  type Item = C.Item
  fn first(self) -> C.Item = self.inner.first()
end
"""
LETTER = WRAP.replace("Container do", "Container<Item = E> do").replace("C.Item", "E")
HEAD = "fn f<C>(c :: C) -> C.Item where C: Container = c.first()\n"
BOTH = "fn f<M, A, B>(m :: M, a :: A, b :: B) where M: Handles<A>, M: Handles<B> = [m]\n"


@pytest.mark.parametrize(
    ("source", "scheme"),
    [
        (HEAD, "(A) -> B where A: Container<Item = B>"),
        ("fn f<A, B>(a :: A, b :: B) where B: From<A> = b", "(A, B) -> B where B: From<A>"),
        (
            "fn f<C>(c :: C) where C: Container<Item = Int> = c.first()",
            "(A) -> Int where A: Container<Item = Int>",
        ),
        (
            "fn f<C, T>(c :: C) -> List<T> where C: Iterable<T> = for x in c do x end",
            "(A) -> List<B> where A: Iterable<B>",
        ),
        (
            "fn f<C>(c :: C) -> List<C.Item> where C: Iterable = List.collect(c)",
            "(A) -> List<B> where A: Iterable, A: Iterable<B>",
        ),
        (
            "fn f<C>(c :: C) where C.Item: Ord, C: Container = 1",
            "(A) -> Int where A: Container<Item = B>, B: Ord",
        ),
        (
            "fn f(x) do\nfn g<C>(c :: C) -> C.Item where C: Container = c.first()\ng(x)\nend",
            "(A) -> B where A: Container<Item = B>",
        ),
        (BOTH, "(A, B, C) -> List<A> where A: Handles<B>, A: Handles<C>"),
        (
            BOTH.replace("fn f", "fn g") + "fn f(m, a, b) = g(m, a, b)",
            "(A, B, C) -> List<A> where A: Handles<B>, A: Handles<C>",
        ),
        (
            WRAP + HEAD.replace("fn f", "fn g") + "fn f() = g(Wrap { inner: One { value: 1 } })",
            "() -> Int",
        ),
        (
            LETTER + HEAD.replace("fn f", "fn g") + "fn f() = g(Wrap { inner: One { value: 1 } })",
            "() -> Int",
        ),
    ],
)
def test_written_bounds_become_part_of_the_scheme(check: Check, source: str, scheme: str) -> None:
    checked = check(PRELUDE + source)
    assert checked.codes == [], checked.report()
    assert [show_scheme(f.scheme) for f in checked.typed.functions if f.name == "f"] == [scheme]


@pytest.mark.parametrize(
    ("source", "message"),
    [
        ("fn f<M>(m :: M) where M: Handles<Int, Int> = 1", "takes 1 type argument, found 2"),
        ("fn f<C>(c :: C) where C: Container<Int> = 1", "`Container<Item = …>`"),
        ("fn f<C>(c :: C) where C: Container<Itme = Int> = 1", "did you mean `Item`?"),
        ("fn f<C>(c :: C) where C: Container<Item = Int, Item = Int> = 1", "is repeated"),
        ("fn f<C>(c :: C, x :: C.Item) = 1", "no earlier bound on `C` declares `Item`"),
        ("fn f<C>(c :: C, x :: C.Item) where C: Container, C: Iterator = 1", "several bounds"),
        ("fn f<C>(c :: C) -> C.Item where C: Container = 1", "expected C.Item, found Int"),
        (HEAD + "fn g() -> String = f(One { value: 1 })", "expected String, found Int"),
        ('fn f<M>(m :: M) where M: Handles<Bool> = 1\nfn g() = f("a")', "Handles<Bool>"),
        ('fn f<C>(c :: C) where C: Iterable<Int> = 1\nfn g() = f(["a"])', "expected Int"),
        (
            "service S do\nfn init<C>(c :: C) where C: Iterable<Int> = 0\nend\n"
            'fn g() = S.start(["a"])',
            "expected Int",
        ),
    ],
)
def test_invalid_bounds_and_uses_are_rejected(check: Check, source: str, message: str) -> None:
    checked = check(PRELUDE + source)
    assert len(checked.codes) == 1 and message in checked.report(), checked.report()
