"""Live-variable analysis of generated statements."""

import ast

import pytest

from meshc.lower.pyast.liveness import live_before


@pytest.mark.parametrize(
    ("code", "after", "live"),
    [
        ("a = b", "a c", "b c"),
        ("a = a", "", "a"),
        ("a += b", "", "a b"),
        ("a, b = b, c", "a d", "b c d"),
        ("a[b] = c", "", "a b c"),
        ("a.field = b", "", "a b"),
        ("a = b\nreturn a", "c", "b"),
        ("raise a", "b", "a"),
        ("if a:\n  b = c", "b", "a b c"),
        ("if a:\n  b = c\nelse:\n  b = d", "b", "a c d"),
        ("if a:\n  continue\nb = c", "b", "a b c"),
        ("for a in b:\n  c = a", "c", "b c"),
        ("for a in b:\n  c = d\n  d = a", "a", "a b d"),
        ("while True:\n  a = b\n  if c:\n    break", "a d", "b c d"),
        ("while True:\n  if c:\n    break\n  a = b", "a", "a b c"),
        ("while True:\n  a = b", "d", "b"),
        ("a = lambda b, *, c=c: b + c + d", "", "c d"),
        ("a = [b for b in c]", "b", "b c"),
        # A walrus may not be evaluated, so it never counts as overwriting its variable.
        ("a = b and (c := d)", "c", "b c d"),
        ("try:\n  a = b\nexcept c:\n  pass", "a", "a b c"),
    ],
)
def test_live_variables(code: str, after: str, live: str) -> None:
    assert live_before(ast.parse(code).body, set(after.split())) == set(live.split())
