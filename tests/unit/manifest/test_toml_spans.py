"""Source spans of TOML keys and values, checked against `tomllib`."""

import tomllib
from typing import Any

import pytest

from meshc.manifest.toml_spans import places

TEXTS = [
    'a = 1\n"b c" = "x"  # comment\n',
    "a.b.c = 1\na.b.d = [1, [2, 3], [], {e = 4}]\n",
    "[t.u]\nk = 1979-05-27 07:32:00\nl = inf\n\n[v] # = ]\nk = -0.5e3\n",
    "d = { path = \"../d\", sub.key = '}', last = [\n  1, # one ]\n  2,\n] }\n",
    'm = """\n"quoted" \\" = [x]\n"""""\nn = \'\'\'\'\'it\'\'\'\nz = true\n',
    '\r\nkey = "caf\\u00e9"\r\n\r\n["\\u0041"]\r\nx = 1\r\n',
    "[[list]]\nx = 1\n",
]


def leaves(value: Any, path: tuple[str, ...] = ()) -> dict[tuple[str, ...], Any]:
    """Return all scalar values, keyed by path."""
    if isinstance(value, dict):
        inside = value.items()
    elif isinstance(value, list):
        inside = ((str(at), each) for at, each in enumerate(value))
    else:
        return {path: value}
    return {p: v for key, each in inside for p, v in leaves(each, (*path, key)).items()}


@pytest.mark.parametrize("text", TEXTS)
def test_span_of_each_value_parses_to_that_value(text: str) -> None:
    known = places(text)
    for path, value in leaves(tomllib.loads(text)).items():
        if path[0] == "list":
            path = ("list", "x")
        start, end = known[path].value
        assert tomllib.loads(f"v = {text[start:end]}") == {"v": value}
        key, after = known[path].key
        assert text[key:after] and "\n" not in text[key:after]


def test_span_of_a_table_is_its_header() -> None:
    text = "[a.b]\nc = {d = 1}\n"
    assert {path: text[slice(*place.key)] for path, place in places(text).items()} == {
        ("a",): "a.b",
        ("a", "b"): "a.b",
        ("a", "b", "c"): "c",
        ("a", "b", "c", "d"): "d",
    }
