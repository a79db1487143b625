"""Differential tests of RE2, the Pike VM and Python's `re` on the syntax that they share."""

import re
from re import _parser  # type: ignore[attr-defined]
from typing import Any
from unittest.mock import patch

import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st

from meshrt.regex.emit import emit
from meshrt.regex.pattern import Regex, RegexTooLarge
from meshrt.regex.pike_vm import PikeVM
from meshrt.regex.re2_binding import compile_pattern, search
from meshrt.regex.re_fast_path import for_lines
from meshrt.regex.syntax import RegexSyntaxError, parse
from tests.support.tiers import examples

ATOMS = st.sampled_from(
    [
        *("a", "b", "é", "👍", ".", "[ab]", "[^a]", "[a-cé]", r"\w", r"\W", r"\d", r"\s"),
        *(r"\b", r"\B", "^", "$", "(?:)"),
    ]
)


def _combined(inner: st.SearchStrategy[str]) -> st.SearchStrategy[str]:
    repeats = st.sampled_from(["*", "+", "?", "{2}", "{1,2}", "{0,1}", "*?", "+?", "??"])
    return st.one_of(
        st.tuples(inner, inner).map("".join),
        st.tuples(inner, inner).map(lambda pair: f"(?:{pair[0]}|{pair[1]})"),
        inner.map(lambda body: f"({body})"),
        st.tuples(inner, repeats).map(lambda pair: f"(?:{pair[0]}){pair[1]}"),
    )


PATTERNS = st.recursive(ATOMS, _combined, max_leaves=8)
TEXTS = st.text("aabbcé👍1 \n", max_size=12)


@pytest.mark.slow
@given(PATTERNS, TEXTS)
@settings(max_examples=examples(300))
def test_pike_vm_agrees_with_re2(source: str, text: str) -> None:
    pattern = parse(source)
    data = text.encode()
    machine = PikeVM(pattern)
    if text.isascii():
        expected = search(compile_pattern(emit(pattern, unicode=False)), data, 0)
        assert machine.search(text, 0) == expected
    elif not pattern.unicode_boundary:
        spans = search(compile_pattern(emit(pattern, unicode=True)), data, 0)
        if spans is not None:
            spans = [
                (len(data[:a].decode()), len(data[:b].decode())) if a >= 0 else (a, b)
                for a, b in spans
            ]
        assert machine.search(text, 0) == spans


@pytest.mark.slow
@given(PATTERNS, st.text("aabbcA1 \n", max_size=12), st.sampled_from(["", "i", "s", "m"]))
@settings(max_examples=examples(500))
def test_fast_path_for_hot_patterns_returns_the_same_matches(
    source: str, text: str, flags: str
) -> None:
    def found(regex: Regex) -> list[object]:
        ways = (regex.is_match, regex.captures, regex.find_all, regex.split, regex.parts)
        return [*(way(text) for way in ways), regex.replace(text, "-")]

    before = found(Regex(source, flags))
    with patch("meshrt.regex.pattern._OFTEN", 1):
        often = Regex(source, flags)
        often.is_match("")
    assert found(often) == before


def test_fast_path_limits_input_length_to_bound_backtracking() -> None:
    def longest(source: str) -> int:
        return simple.longest if (simple := for_lines(parse(source))) else 0

    assert longest(r"[a-z]+") == 1 << 18
    assert longest(r"[a-z]+$") == 512
    assert longest(r"(\d+) (\w+)") == 512
    assert longest(r"\w+\w+!") == 96
    assert longest(r"^(\d+) (\w+)") == 1 << 14
    assert longest(r"^\w+ \(.*\) \d+ms( late)?") == 192
    assert longest(r"^(.*) (.*);$") == 96
    assert not longest(r"(https?:)?//\w+")
    assert not any(
        map(
            longest,
            [
                "(ab)?" * 20 + "ab" * 20,
                "(a+)+b",
                "(a|a)*b",
                "a*a*a*a*b",
                "(a|a)" * 20,
                "a?" * 20 + "a" * 20,
            ],
        )
    )


def test_fast_path_accepts_long_input_with_closed_brackets() -> None:
    tags = for_lines(parse(r'<[^>]*>|"([^"]*)"|\w+'))
    assert tags is not None
    assert tags.longest < 1024
    assert tags.is_quick_for('<a> b "c" ' * 5000 + "<")
    assert not tags.is_quick_for("<a>" + "a < b " * 400)
    for source in (r"<[^>]*>!|\w+", r"<[a-z]*>|\w+", r"<[^>]*>|\w+!"):
        other = for_lines(parse(source))
        assert other is not None
        assert not other.is_quick_for("<a> " * 5000)


def repeats_nullable(source: str) -> bool:
    """Return True if the pattern repeats a subpattern that can match the empty string."""
    stack: list[Any] = [_parser.parse(source)]
    while stack:
        at = stack.pop()
        if isinstance(at, _parser.SubPattern):
            for kind, value in at:
                if str(kind).endswith("_REPEAT") and value[2].getwidth()[0] == 0:
                    return True
                stack.append(value)
        elif isinstance(at, list | tuple):
            stack += at
    return False


@pytest.mark.slow
@given(PATTERNS, TEXTS)
@settings(max_examples=examples(300))
def test_matches_agree_with_a_backtracking_engine(source: str, text: str) -> None:
    """The overall match is the same as Perl's.

    Two cases are excluded. Engines differ in when they stop repeating a subpattern that can be
    empty, and Python's non-boundary assertion never matches in an empty string.
    """
    assume(not repeats_nullable(source) and (text or r"\B" not in source))
    found = re.search(source.replace("$", r"\Z"), text)
    captures = Regex(source).captures(text)
    assert (found is None) == (captures is None)
    if found is not None and captures is not None:
        assert captures[0] == found[0]


@given(PATTERNS, TEXTS)
@settings(max_examples=examples(200))
def test_split_and_replace_are_consistent(source: str, text: str) -> None:
    regex = Regex(source)
    pieces = regex.split(text)
    assert regex.replace(text, "$0") == text
    if text:
        assert regex.replace(text, "\x00") == "\x00".join(pieces)
        assert (len(pieces) > 1) == regex.is_match(text)


@given(
    st.text("ab(){}[]|*+?^$.\\-,:<>P=!ipL12wdb&~é \n", max_size=25), st.text("im sx", max_size=0)
)
@settings(max_examples=examples(500))
def test_random_pattern_compiles_or_reports_an_error_position(source: str, flags: str) -> None:
    try:
        regex = Regex(source, flags).check()
    except RegexSyntaxError as error:
        assert 0 <= error.start < error.stop
        assert error.start <= len(source)
        assert str(error).startswith("regex parse error:")
    except RegexTooLarge:
        pass
    else:
        regex.captures("ab(1) é")


@pytest.mark.parametrize("flags", ["", "(?i)", "(?-u)", "(?i-u)"])
@pytest.mark.parametrize("one", ["k", "[^s]", r"\W", r"\p{Lu}", r"\P{Ll}", r"\pC", "[[:^upper:]]"])
def test_all_engines_agree_on_character_classes(flags: str, one: str) -> None:
    pattern = parse(flags + one)
    machine, simple = PikeVM(pattern), for_lines(pattern)
    for_ascii, for_unicode = (compile_pattern(emit(pattern, unicode=u)) for u in (False, True))
    for character in [*map(chr, range(128)), *"\u212aſéÉ\u0bc9"]:
        expected = search(for_unicode, character.encode(), 0) is not None
        assert (machine.search(character, 0) is not None) == expected
        if character.isascii():
            assert (search(for_ascii, character.encode(), 0) is not None) == expected
            assert simple is not None
            assert (simple.compiled.search(character) is not None) == expected
