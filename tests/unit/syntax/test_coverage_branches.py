"""Enumeration of a module's branches for coverage measurement."""

from meshc.source import Source
from meshc.syntax import parse
from meshc.syntax.coverage_branches import branches, entries

TEXT = """fn size(0) = "none"
fn size(n) when n > 9 = "many"
fn size(_) = "some"

actor clerk() do
  receive do
    ("a", _) -> println("a")
    ("b", n)
      when n > 4 -> println("b")
    after 10 -> clerk()
  end
end

fn main() do
  if size(1) == "some" do
    println("yes")
  end
  case size(2) do
    "none" -> ()
    _ -> println("no")
  end
end
"""


def test_clauses_arms_and_if_branches_are_listed() -> None:
    source = Source("main.mpl", TEXT)
    module, problems = parse(source)
    assert not problems
    found = branches(source, module)
    assert [(b.head, b.line, b.message, b.owner) for b in found] == [
        (1, 1, "", ""),
        (1, 2, "", ""),
        (1, 3, "", ""),
        (6, 7, '("a", _)', "clerk"),
        (6, 9, '("b", n) when n > 4', "clerk"),
        (6, 10, "after 10", "clerk"),
        (0, 15, "", ""),
        (15, 16, "", ""),
        (15, 17, "", ""),
        (18, 19, "", ""),
        (18, 20, "", ""),
    ]
    assert list(entries(source, module).values()) == list(range(24, 35))
