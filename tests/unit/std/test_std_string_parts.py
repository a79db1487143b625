"""`String`: lines, words, padding, searching and Unicode code points."""

import re
import sys
import unicodedata

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import string
from meshrt.values import NONE, List, Panic, Some

# The Unicode White_Space property, as listed in the Unicode Character Database.
WHITE_SPACE = re.compile("[\t-\r \x85\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]")

texts = st.text(alphabet="ab \n\r\x1c\u2028é👍", max_size=12)
sizes = st.integers(-2, 14)


def mesh(items: list[str]) -> List:
    return List.from_iterable(items)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", []),
        ("\n", [""]),
        ("a", ["a"]),
        ("a\r\n\nb\n", ["a", "", "b"]),
        ("a\n\n", ["a", ""]),
        ("a\rb\r", ["a\rb\r"]),
        ("a\r\r\n", ["a\r"]),
        ("a\u2028b\x0bc\x85d", ["a\u2028b\x0bc\x85d"]),
    ],
)
def test_lines(text: str, expected: list[str]) -> None:
    assert string.lines(text) == mesh(expected)


@given(texts)
def test_lines_are_terminated_by_lf_or_crlf(text: str) -> None:
    whole = text if text.endswith("\n") or not text else text + "\n"
    expected = [line.removesuffix("\r") for line in whole.split("\n")[:-1]]
    if text and not text.endswith("\n"):
        expected[-1] = text.rpartition("\n")[2]
    assert string.lines(text) == mesh(expected)


@given(texts)
def test_words_splits_on_whitespace(text: str) -> None:
    assert string.words(text) == mesh([word for word in WHITE_SPACE.split(text) if word])


@pytest.mark.slow
def test_whitespace_follows_the_unicode_property() -> None:
    for number in range(sys.maxunicode + 1):
        if 0xD800 <= number <= 0xDFFF:
            continue
        character = chr(number)
        is_space = WHITE_SPACE.match(character) is not None
        if is_space or character.isspace():
            assert string.is_space(character) == is_space
            assert string.words(f"a{character}b").to_python() == (
                ["a", "b"] if is_space else [f"a{character}b"]
            )
    assert not string.is_space("")
    assert not string.is_space(" a ")


def test_chars() -> None:
    assert string.chars("añ👍") == mesh(["a", "ñ", "👍"])
    assert string.chars("") == mesh([])


@pytest.mark.parametrize(
    ("text", "length", "fill", "before", "after"),
    [
        ("7", 3, "0", "007", "700"),
        ("ab", 7, "xyz", "xyzxyab", "abxyzxy"),
        ("abc", 3, "-", "abc", "abc"),
        ("abc", -1, "-", "abc", "abc"),
        ("a", 5, "", "a", "a"),
        ("", 2, "é👍é", "é👍", "é👍"),
    ],
)
def test_padding(text: str, length: int, fill: str, before: str, after: str) -> None:
    assert string.pad_start(text, length, fill) == before
    assert string.pad_end(text, length, fill) == after


@given(texts, sizes, texts)
def test_padding_reaches_the_requested_length(text: str, length: int, fill: str) -> None:
    padded = string.pad_end(text, length, fill)
    assert len(padded) == (max(len(text), length) if fill else len(text))
    assert padded.startswith(text)
    assert string.pad_start(text, length, fill) == padded[len(text) :] + text


def test_repeat() -> None:
    assert string.repeat("ab", 3) == "ababab"
    assert string.repeat("ab", 0) == ""
    assert string.repeat("ab", -1) == ""


@pytest.mark.parametrize(
    ("text", "separator", "expected"),
    [
        ("k=v=w", "=", Some(("k", "v=w"))),
        ("=", "=", Some(("", ""))),
        ("kv", "=", NONE),
        ("", "=", NONE),
        ("kv", "", Some(("", "kv"))),
    ],
)
def test_split_once(text: str, separator: str, expected: object) -> None:
    assert string.split_once(text, separator) == expected


@given(texts, texts)
def test_index_of_split_once_and_count_agree(text: str, part: str) -> None:
    found = string.index_of(text, part)
    once = string.split_once(text, part)
    if found == NONE:
        assert once == NONE
        assert string.count(text, part) == 0
    else:
        assert once == Some((text[: found._0], text[found._0 + len(part) :]))
        assert string.slice_text(text, found._0, found._0 + len(part)) == part
        assert string.count(text, part) == len(string.split(text, part).to_python()) - 1


def test_at() -> None:
    assert string.scalar_at("añb", 1) == Some("ñ")
    assert string.scalar_at("añb", 3) == NONE
    assert string.scalar_at("añb", -1) == NONE


def test_prefix_and_suffix_are_removed_once() -> None:
    assert string.remove_prefix("vv1", "v") == "v1"
    assert string.remove_prefix("1", "v") == "1"
    assert string.remove_suffix("a.mpl.mpl", ".mpl") == "a.mpl"
    assert string.remove_suffix("a", "") == "a"


def test_reverse_and_capitalize() -> None:
    assert string.reverse("añ👍") == "👍ña"
    assert string.capitalize("éLAN Vital") == "Élan vital"
    assert string.capitalize("") == ""


@given(st.text(max_size=8))
def test_code_points_round_trip(text: str) -> None:
    numbers = string.codes(text)
    assert numbers.to_python() == [ord(character) for character in text]
    assert string.from_codes(numbers) == text


@pytest.mark.parametrize("number", [-1, 0xD800, 0xDFFF, 0x110000, 2**63 - 1])
def test_from_codes_panics_on_invalid_scalar_values(number: int) -> None:
    with pytest.raises(Panic, match=rf"^String.from_codes: {number} is not"):
        string.from_codes(List.of(65, number))


def test_is_digit_and_is_alpha() -> None:
    assert string.is_digit("0123456789")
    assert not any(map(string.is_digit, ["", "1.5", "-1", "²", "٣"]))
    assert string.is_alpha("Ωmega語")
    assert not any(map(string.is_alpha, ["", "a1", "a b", "_"]))
    assert all(
        string.is_alpha(chr(number)) == unicodedata.category(chr(number)).startswith("L")
        for number in range(0x3000)
    )
