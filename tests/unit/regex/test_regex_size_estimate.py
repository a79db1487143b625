"""The estimated size of a regex, compared with the size of its compiled program."""

from typing import Any

import pytest

from meshrt.regex.emit import emit
from meshrt.regex.pattern import Regex, RegexTooLarge
from meshrt.regex.re2_binding import compile_pattern
from meshrt.regex.size_estimate import estimate_size
from meshrt.regex.syntax import RegexSyntaxError, parse

SUBPATTERNS = [
    *("a", "é", "(?i:é)", ".", r"\d", r"\D", r"\w", r"\W", r"\s", r"\S", r"\pL", r"\p{Greek}"),
    *("[a-z]", "[^a]", "(?i:[a-z])", "[à-ö]", r"[\x{100}-\x{10FFF}]", r"(?i:[\x{100}-\x{10FFF}])"),
    *(
        r"[\w--\d]",
        r"[\w&&[^x]]",
        "(a)",
        "(?:a|b|cd)",
        "a*",
        "(?:ab|cd)?",
        r"(?i:\p{Lu})",
        "^",
        "$",
    ),
]


@pytest.mark.parametrize("one", SUBPATTERNS)
def test_estimate_bounds_the_compiled_size(one: str) -> None:
    pattern = parse(f"(?:x{one}){{50}}", "")
    estimate = estimate_size(pattern)
    for unicode in (False, True):
        size = compile_pattern(emit(pattern, unicode=unicode)).ProgramSize()
        assert size <= 50 + 1.5 * estimate.instructions
    assert estimate.positions >= 50


@pytest.mark.parametrize(
    ("pattern", "positions"),
    [("a", 1), ("abc", 4), ("a{7}", 14), ("(?:a{3}){5}", 35), ("a|b", 3), ("(a)", 2), ("a{2,}", 4)],
)
def test_positions_are_counted(pattern: str, positions: int) -> None:
    assert estimate_size(parse(pattern, "")).positions == positions


def test_pattern_with_too_many_positions_is_rejected() -> None:
    with pytest.raises(RegexTooLarge):
        Regex("(?:" + "(?:[a-z]*[0-9]*){900}" * 200 + ")").check()
    Regex("(?:a?){900}" * 20).check()


@pytest.mark.parametrize(
    "pattern", [r"\pL{400}", r"(?i)\p{Lu}" * 3000, "[à-ö]{1000}" * 30], ids=len
)
def test_re2_never_compiles_a_large_program(pattern: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def checked(source: str) -> Any:
        compiled = compile_pattern(source)
        assert compiled.ProgramSize() < 20_000
        return compiled

    monkeypatch.setattr("meshrt.regex.pattern.compile_pattern", checked)
    regex = Regex(pattern).check()
    assert not regex.is_match("a")
    assert not regex.is_match("é")


@pytest.mark.parametrize(
    ("pattern", "message"),
    [
        ("a" * 100_001, "longer than 100000 characters"),
        ("a" + "*" * 50_000, "too many repetition operators"),
        (r"[\W]" * 1000, "classes are too large"),
        ("[" + r"\pL" * 1000 + "]", "too many properties"),
    ],
    ids=len,
)
def test_a_hostile_pattern_is_rejected(pattern: str, message: str) -> None:
    with pytest.raises(RegexSyntaxError, match=message):
        Regex(pattern).check()
