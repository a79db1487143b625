"""Tab completion after a dot."""

import pytest

from meshc.discovery import InputFile
from meshc.source import Source
from meshc.tools.repl.completion import complete
from meshc.tools.repl.session import Session

PRICES = b"pub fn total(n :: Int) = n + secret()\nfn secret() = 1\n"

INPUTS = [
    "struct Point do\n  x :: Int\n  y :: Int\nend",
    "type Color do\n  Red\n  Green\nend",
    "service Till do\n  fn init() = 0\n  call PayOut() :: Int do |n| (n, n) end\nend",
    "let point = Point { x: 1, y: 2 }",
    "let color = Red",
    "let numbers = [1, 2]",
    "let pair = (1, 2)",
    "let span = 1..3",
    "import Shop.Prices as Rates",
    "import Map",
    "from Shop.Prices import total",
]


@pytest.fixture(scope="module")
def session() -> Session:
    session = Session([InputFile("shop/prices.mpl", "shop/prices.mpl", PRICES)])
    for text in INPUTS:
        source = Source("<repl>", text)
        for part in session.parts(source):
            session.accept(session.prepare(source, part))
    return session


@pytest.mark.parametrize(
    ("before", "expected"),
    [
        ("point.", ["x", "y"]),
        ("1 + point.y", ["y"]),
        ("Color.", ["Green", "Red"]),
        ("color.", []),
        ("Till.", ["pay_out", "start"]),
        ("numbers.rev", ["reverse"]),
        ("numbers.new", []),
        ("span.take_w", ["take_while"]),
        ("pair.", []),
        ("total.", []),
        ("Prices.", ["total"]),
        ("Rates.", ["total"]),
        ("List.new", ["new"]),
        ("Map.new", ["new"]),
        ("unknown.", []),
    ],
)
def test_members_follow_a_dot(session: Session, before: str, expected: list[str]) -> None:
    length, completions = complete(session, before)
    assert length == len(before.rpartition(".")[2])
    assert [name for name, _ in completions] == expected
