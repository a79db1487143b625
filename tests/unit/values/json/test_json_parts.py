"""`Json.find` and `Json.pretty`, compared with reference implementations in Python."""

import json
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.values import NONE, Panic, Some
from meshrt.values.json.canonical import canonical
from meshrt.values.json.decode import json_to_int, json_to_json
from meshrt.values.json.pointer import find_part
from meshrt.values.json.pretty import pretty_print

NAMES = st.text(st.sampled_from('a/~01"\\{,: '), max_size=3)
TREES = st.recursive(
    st.none() | st.booleans() | st.integers(-9, 9) | NAMES,
    lambda inner: st.lists(inner, max_size=4) | st.dictionaries(NAMES, inner, max_size=4),
)


def parts(tree: Any, path: str = "") -> list[tuple[str, Any]]:
    """Return every value in a document, paired with its JSON Pointer."""
    found = [(path, tree)]
    if isinstance(tree, list):
        for at, item in enumerate(tree):
            found += parts(item, f"{path}/{at}")
    if isinstance(tree, dict):
        for name, item in tree.items():
            found += parts(item, f"{path}/{name.replace('~', '~0').replace('/', '~1')}")
    return found


@given(TREES)
def test_find_resolves_every_pointer(tree: Any) -> None:
    document = canonical(tree)
    for path, part in parts(tree):
        expected = NONE if part is None else Some(canonical(part))
        assert find_part(document, path, json_to_json) == expected
        assert find_part(document, f"{path}/gone", json_to_json) is NONE


@given(TREES)
def test_pretty_output_matches_python_json_module(tree: Any) -> None:
    text = pretty_print(canonical(tree))
    assert text == json.dumps(tree, indent=2, ensure_ascii=False, sort_keys=True)


@pytest.mark.parametrize(
    "path", ["/1", "/-1", "/00", "/-", "/+0", "/٠", "/ 0", "/0/0", "/", f"/{'9' * 99}"]
)
def test_invalid_array_index_returns_none(path: str) -> None:
    assert find_part("[7]", path, json_to_int) is NONE


def test_path_without_leading_slash_panics() -> None:
    with pytest.raises(Panic, match=r"^Json.find: the path must start with `/`, got users/0$"):
        find_part("{}", "users/0", json_to_int)


def test_pointer_is_unescaped_only_once() -> None:
    assert find_part('{"~1":1,"/":2}', "/~01", int) == Some(1)
