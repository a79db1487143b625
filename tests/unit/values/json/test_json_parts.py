"""`Json.find` and `Json.pretty`, compared with reference implementations in Python."""

import gc
import json
import sys
from collections.abc import Iterator
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.process.scheduling.preemption import is_safepoint
from meshrt.std import json as mesh_json
from meshrt.values import NONE, Panic, Some
from meshrt.values.collections.chunked import CHUNK_SIZE
from meshrt.values.json import canonical as canonical_module
from meshrt.values.json import parsed_documents
from meshrt.values.json.canonical import canonical
from meshrt.values.json.decimals import json_to_decimal
from meshrt.values.json.decode import json_to_int, json_to_json, json_to_list, json_to_map
from meshrt.values.json.parse import MAX_SINGLE_SCAN, parse
from meshrt.values.json.parsed_documents import (
    LARGEST,
    MAX_DOCUMENTS,
    MAX_KEPT_LENGTH,
    MIN_KEPT_LENGTH,
    entry_of,
)
from meshrt.values.json.pointer import find_part, normalize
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


@pytest.mark.parametrize("chunk_size", range(12))
def test_pretty_output_is_the_same_for_every_chunk_size(
    chunk_size: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.values.json.pretty.CHUNK_SIZE", chunk_size)
    tree = {'a\\"': ["\\", '\\\\"', "{ [], :}", "\0\1\2", "", [], {}, [[{}], -1.5]], "\\": None}
    spaced = json.dumps(tree, indent="\t").replace("{}", "{ \r\n}")
    for text in (json.dumps(tree, separators=(",", ":")), spaced):
        assert pretty_print(text) == json.dumps(tree, indent=2)


@pytest.mark.parametrize(
    "path",
    ["/1", "/-1", "/00", "/-", "/+0", "/٠", "/ 0", "/0/0", "/", f"/{'9' * 5000}"],
    ids=lambda path: path[:9],
)
def test_invalid_array_index_returns_none(path: str) -> None:
    assert find_part("[7]", path, json_to_int) is NONE


def test_path_without_leading_slash_panics() -> None:
    with pytest.raises(Panic, match=r"^Json.find: the path must start with `/`, got users/0$"):
        find_part("{}", "users/0", json_to_int)


def test_pointer_is_unescaped_only_once() -> None:
    assert find_part('{"~1":1,"/":2}', "/~01", int) == Some(1)


@pytest.fixture
def parsed(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[int]]:
    """Return the lengths of the documents that lookups parse."""
    lengths: list[int] = []

    def counting(text: str) -> Any:
        lengths.append(len(text))
        return parse(text)

    monkeypatch.setattr(parsed_documents, "parse", counting)
    monkeypatch.setattr(parsed_documents, "_entries", [])
    callbacks = gc.callbacks.copy()
    gc.callbacks[:] = [each for each in callbacks if each is not parsed_documents._release_unused]
    yield lengths
    gc.callbacks[:] = callbacks


def padded(number: int, length: int = MIN_KEPT_LENGTH) -> str:
    return f'{{"n":{number},"padding":"{"x" * length}"}}'


def test_scalars_of_a_parsed_document_need_no_second_parse(parsed: list[int]) -> None:
    document = normalize('{"b": [1, 2.50], "a": 3}')
    assert find_part(document, "/b/0", json_to_int) == Some(1)
    assert find_part(document, "/b/1", json_to_json) == Some("2.5")
    assert parsed == []


def test_lookups_see_the_canonical_form_and_not_the_input() -> None:
    document = normalize('{"b": [2.50], "a": 1e2}')
    assert find_part(document, "/a", json_to_decimal)._0.text() == "100.0"
    prices = find_part(document, "/b", lambda tree: json_to_list(tree, json_to_decimal))._0
    assert [price.text() for price in prices] == ["2.5"]
    document = normalize('{"b": [2.50], "a": 1e2}')
    members = find_part(document, "", lambda tree: json_to_map(tree, json_to_json))._0
    assert members.keys() == ["a", "b"]


def test_large_documents_are_parsed_once_between_lookups_in_others(parsed: list[int]) -> None:
    large = [padded(0, 9000), padded(1, 9000)]
    others = [padded(number) for number in range(3 * MAX_DOCUMENTS)]
    for number, other in enumerate(others):
        assert find_part(other, "/n", json_to_int) == Some(number)
        assert find_part(large[0], "/n", json_to_int) == Some(0)
        assert mesh_json.get(large[1], "n") == "1"
    assert len(parsed) == len(large) + len(others)
    assert len(parsed_documents._entries) == MAX_DOCUMENTS


def test_cache_releases_short_documents_and_those_that_the_program_dropped(
    parsed: list[int],
) -> None:
    short = padded(0, 1)
    for document in (short, *[None] * 3):
        find_part(document or padded(1), "/n", json_to_int)
    assert (len(parsed), len(parsed_documents._entries)) == (4, 1)


def test_cache_limits_the_total_length(parsed: list[int]) -> None:
    documents = [padded(number, MAX_KEPT_LENGTH // 2) for number in range(LARGEST + 5)]
    for document in documents:
        entry_of(document)
    assert len(parsed_documents._entries) == LARGEST + 2


def test_largest_documents_stay_cached_whatever_their_length(parsed: list[int]) -> None:
    documents = [padded(number, MAX_KEPT_LENGTH) for number in range(LARGEST)]
    documents = [padded(0), *documents, padded(1), padded(2)]
    for document in documents * 2:
        entry_of(document)
    assert len(parsed) == len(documents)


def test_collection_releases_a_large_document_only_after_it_is_dropped(parsed: list[int]) -> None:
    entry_of(padded(0, MAX_KEPT_LENGTH))
    document = normalize(padded(1, MAX_KEPT_LENGTH))
    gc.collect(0)
    assert len(parsed_documents._entries) == 1
    del document
    gc.collect(0)
    assert parsed_documents._entries == []
    assert gc.callbacks.count(parsed_documents._release_unused) == 1


def test_tree_of_an_earlier_document_without_lookups_is_released(parsed: list[int]) -> None:
    documents = [normalize(padded(number)) for number in range(3)]
    assert [entry[0] for entry in parsed_documents._entries] == documents[-1:]


def test_document_that_two_processes_parse_at_once_is_released(
    parsed: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    def preempted(text: str) -> Any:
        monkeypatch.setattr(parsed_documents, "parse", parse)
        return entry_of(text)[1]

    monkeypatch.setattr(parsed_documents, "parse", preempted)
    entry_of(padded(0))
    entry_of("1")
    assert parsed_documents._entries == [("1", 1, True, {})]


def test_parsing_is_preemptible_but_the_collector_callback_is_not(
    parsed: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    verdicts = []

    def probe(_argument: object) -> None:
        verdicts.append(is_safepoint(sys._getframe(1), sys._getframe(2).f_code))

    monkeypatch.setattr(parsed_documents, "parse", probe)
    entry_of("1")
    monkeypatch.setattr(parsed_documents, "_is_in_use", probe)
    parsed_documents._release_unused("start", {})
    assert verdicts == [True, False]


@pytest.mark.parametrize(
    "text",
    [
        r'["[\"\",NaN,",["",",NaN,"],0.00001,["\",NaN,",""],"\",NaN,\"\"]",[1.5,",NaN,",""]]',
        '{"a":1e-7,"b":[100000000000000000000,1e+16,-0.0,1e400,1e-400,0.30000000000000004]}',
    ],
)
def test_canonical_text_is_unchanged(text: str) -> None:
    assert normalize(text) == canonical(parse(text)) == text


def test_large_document_is_encoded_in_pieces(monkeypatch: pytest.MonkeyPatch) -> None:
    encode, lengths = canonical_module.canonical_at_once, []

    def measuring(tree: Any) -> str:
        lengths.append(len(text := encode(tree)))
        return text

    monkeypatch.setattr(canonical_module, "canonical_at_once", measuring)
    tree = {"z": [[[7] * 3 * CHUNK_SIZE], []], "a": dict.fromkeys(map(str, range(CHUNK_SIZE)), 0)}
    assert canonical(tree) == json.dumps(tree, sort_keys=True, separators=(",", ":"))
    assert max(lengths) < CHUNK_SIZE
    lengths.clear()
    normalize(json.dumps([7] * (MAX_SINGLE_SCAN // 2)))
    assert 0 < max(lengths) < CHUNK_SIZE


def test_floats_are_written_like_numerals() -> None:
    assert canonical({"b": [1e-5, [1e-7], 1], "a": 2.0}) == '{"a":2.0,"b":[0.00001,[1e-7],1]}'
