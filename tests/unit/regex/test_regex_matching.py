"""Regex matching, tested for each feature of the syntax."""

import subprocess
import sys
import time

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.regex.pattern import Regex
from meshrt.std.regex import escape
from meshrt.values import Panic
from tests.support.cpu_time import scaled

CASES: list[tuple[str, str, str, list[str] | None]] = [
    # pattern, flags, text, captures
    ("b", "", "abc", ["b"]),
    ("", "", "abc", [""]),
    ("x", "", "abc", None),
    ("a.c", "", "a\nc", None),
    ("a.c", "s", "a\nc", ["a\nc"]),
    ("^b$", "", "a\nb\nc", None),
    ("^b$", "m", "a\nb\nc", ["b"]),
    ("end$", "", "end\n", None),
    (r"end\z", "m", "end\nend", ["end"]),
    (r"\Aend", "m", "x\nend", None),
    ("É", "i", "é", ["é"]),
    ("k", "i", "\u212a", ["\u212a"]),
    ("(?-u)k", "i", "\u212aK", ["K"]),
    ("(?-u)é", "i", "É", None),
    ("(?-u)[a-z]+", "i", "\u212aſkS", ["kS"]),
    ("(?-u)[^a-z]", "i", "K\u212a", ["\u212a"]),
    (r"(?-u)\w", "i", "\u212aſ", None),
    (r"(?-u)[\W]", "i", "k\u212a", ["\u212a"]),
    ("(?-u)[[:upper:]]", "i", "ſs", ["s"]),
    ("(?-u)[[:^lower:]]", "i", "aA1", ["1"]),
    ("(?-u)[a-z--[K]]", "i", "kKſL", ["L"]),
    ("(?-u)[[^k]]", "i", "kK\u212a", ["\u212a"]),
    (r"(?-u)\B(.*)", "", "aé", ["", ""]),
    (r"\p{Other}+", "", "a\u0bc9\x00", ["\u0bc9\x00"]),
    (r"\pC", "", "a\x00", ["\x00"]),
    (r"\PC", "", "\u0bc9a", ["a"]),
    (r"[^\p{C}]", "", "\u0bc9a", ["a"]),
    (r"\p{Cn}", "", "\x00\u0bc9", ["\u0bc9"]),
    (r"\p{Assigned}", "", "\u0bc9\x00", ["\x00"]),
    (r"\p{LC}", "", "中ǅ", ["ǅ"]),
    (r"\p{Lowercase}", "", "\U0001df25", ["\U0001df25"]),
    (r"\p{Lu}", "i", "1k", ["k"]),
    (r"[\P{Greek}]\P{Greek}", "", "ab", ["ab"]),
    ("(?x)[a - c]+", "", "-b", ["b"]),
    ("(?x)[a - ]+", "", "b-a", ["-a"]),
    ("(?x)[ ^a]", "", "a^", ["^"]),
    (r"^\pL{1,400}$", "", "aé", ["aé"]),
    ("ß", "i", "ẞ", ["ẞ"]),
    ("(a)|(b)", "", "b", ["b", "", "b"]),
    ("(a|ab)(c|bcd)(d*)", "", "abcd", ["abcd", "a", "bcd", ""]),
    ("(?P<x>a)(?<y>b)", "", "ab", ["ab", "a", "b"]),
    ("a+?", "", "aaa", ["a"]),
    ("(?U)a+", "", "aaa", ["a"]),
    ("(?U)a+?", "", "aaa", ["aaa"]),
    ("a{2}", "", "aaa", ["aa"]),
    ("a{2,}", "", "aaaa", ["aaaa"]),
    ("a{1,2}?", "", "aaa", ["a"]),
    ("a{ 1 , 2 }", "", "aaa", ["aa"]),
    ("(?:ab){2}{2}", "", "abababab", ["abababab"]),
    ("(?i)a(?-i)B", "", "AB", ["AB"]),
    ("(?i)a(?-i)B", "", "Ab", None),
    ("(?i:a)b", "", "Ab", ["Ab"]),
    ("((?i)a)b", "", "AB", None),
    ("(?x) a\\ b # comment\n [x y]", "", "a by", ["a by"]),
    ("(?x)[ a b ]+", "", " ab", ["ab"]),
    (r"\d+", "", "a12", ["12"]),
    (r"\d+", "", "a१२", ["१२"]),
    (r"(?-u:\d)+", "", "१2", ["2"]),
    (r"\D+", "", "1a१", ["a"]),
    (r"\s", "", "a\x0bb", ["\x0b"]),
    (r"\s+", "", "a\u2003\xa0b", ["\u2003\xa0"]),
    (r"\S+", "", " \x1c ", ["\x1c"]),
    (r"\w+", "", "-naïve_1-", ["naïve_1"]),
    (r"\W+", "", "é!?é", ["!?"]),
    (r"[\d\s]+", "", "a1 2b", ["1 2"]),
    (r"[^\d\s]+", "", "1 é2", ["é"]),
    (r"[\W\d]+", "", "é1!é", ["1!"]),
    (r"[^\W_]+", "", "_é1_", ["é1"]),
    (r"[\D]+", "", "12ab", ["ab"]),
    (r"[\S]+", "", "  ab", ["ab"]),
    (r"\pL+", "", "1é", ["é"]),
    (r"\PL+", "", "é12", ["12"]),
    (r"\p{^L}+", "", "é12", ["12"]),
    (r"\p{Greek}+", "", "aβγ", ["βγ"]),
    (r"\p{script=Cyrillic}", "", "aж", ["ж"]),
    (r"\p{sc!=Latin}", "", "aж", ["ж"]),
    (r"\p{Uppercase_Letter}", "", "éÉ", ["É"]),
    (r"\p{gc=lowercase letter}", "", "Éé", ["é"]),
    (r"\p{Lowercase}+", "", "Aªb", ["ªb"]),
    (r"\p{White_Space}", "", "a\u3000", ["\u3000"]),
    (r"\p{Any}", "", "\n", ["\n"]),
    ("[a-c]+", "", "xabcd", ["abc"]),
    ("[^a-c]", "", "abcd", ["d"]),
    ("[]a]+", "", "b]a", ["]a"]),
    ("[^]a]+", "", "]ab", ["b"]),
    ("[-a]+", "", "b-a", ["-a"]),
    ("[a-]+", "", "b-a", ["-a"]),
    ("[--a]+", "", "b-a", ["-a"]),
    (r"[\]\\\^\-]+", "", r"a\]^-", [r"\]^-"]),
    ("[$.*]+", "", "a.*$", [".*$"]),
    ("[a[bc]d]+", "", "xabcd", ["abcd"]),
    ("[a[^b-z]]+", "", "bca1", ["a1"]),
    ("[a-z&&[^aeiou]]+", "", "aeixyz", ["xyz"]),
    (r"[\w--\d]+", "", "12ab3", ["ab"]),
    ("[a-c~~b-d]+", "", "bcad", ["ad"]),
    ("[a-z&&b-y&&c-x]+", "", "abcxyz", ["cx"]),
    ("[a-z&&[b]]", "i", "aB", ["B"]),
    ("[^a-z&&b]", "", "bc", ["c"]),
    ("[a&&b]", "", "ab", None),
    ("[[:alpha:]]+", "", "1aé", ["a"]),
    ("[[:^alpha:]]+", "", "a1é", ["1é"]),
    ("[[:word:][:space:]]+", "", "-a b-", ["a b"]),
    (r"\x41\x{1F600}\u0042\u{43}\U00000044", "", "A😀BCD", ["A😀BCD"]),
    (r"\t\n\r\f\v\a", "", "\t\n\r\f\v\a", ["\t\n\r\f\v\a"]),
    (r"\.\+\*\?\(\)\|\[\]\{\}\^\$\\\/\-\#\&\~\!\"", "", r""".+*?()|[]{}^$\/-#&~!\"""", None),
    (
        r"\.\+\*\?\(\)\|\[\]\{\}\^\$\\\/\-\#\&\~\!",
        "",
        r".+*?()|[]{}^$\/-#&~!",
        [r".+*?()|[]{}^$\/-#&~!"],
    ),
    ("}]", "", "}]", ["}]"]),
    (r"\bfoo\b", "", "a foo b", ["foo"]),
    (r"\bfoo\b", "", "éfoo", None),
    (r"(?-u:\b)foo", "", "éfoo", ["foo"]),
    (r"\Bo", "", "é oo", ["o"]),
    (r"\bé+\b", "", "aé éé", ["éé"]),
    ("(|a)*", "", "aa", ["", ""]),
    ("(|a)+b", "", "aab", ["aab", "a"]),
    ("()*", "", "a", ["", ""]),
    ("^*a", "", "ba", ["a"]),
    ("a**", "", "aa", ["aa"]),
    ("日本", "", "来日本語", ["日本"]),
    (".", "", "👍", ["👍"]),
    ("a{0}b", "", "ab", ["b"]),
    ("a{0,1500}b", "", "a" * 1200 + "b", ["a" * 1200 + "b"]),
    ("^a{1500,}$", "", "a" * 1499, None),
    ("^a{1500,}$", "", "a" * 1500, ["a" * 1500]),
    ("^a{1001,2500}$", "", "a" * 2500, ["a" * 2500]),
    ("^a{1001,2500}$", "", "a" * 2501, None),
]


@pytest.mark.parametrize(("pattern", "flags", "text", "captures"), CASES)
def test_captures(pattern: str, flags: str, text: str, captures: list[str] | None) -> None:
    regex = Regex(pattern, flags).check()
    assert regex.captures(text) == captures
    assert regex.is_match(text) == (captures is not None)


@pytest.mark.parametrize(
    ("pattern", "text", "pieces"),
    [
        (r"\s+", " a  b ", ["", "a", "b", ""]),
        ("", "abc", ["", "a", "b", "c", ""]),
        ("", "né", ["", "n", "é", ""]),
        ("", "", [""]),
        (",", "", [""]),
        (",", ",", ["", ""]),
        (",?", "a,b", ["", "a", "b", ""]),
        ("(,)", "a,b", ["a", "b"]),
        ("x", "abc", ["abc"]),
    ],
)
def test_split(pattern: str, text: str, pieces: list[str]) -> None:
    assert Regex(pattern).split(text) == pieces


@pytest.mark.parametrize(
    ("pattern", "text", "template", "result"),
    [
        ("x*", "abc", "-", "-a-b-c-"),
        ("x*", "axb", "-", "-a-b-"),
        ("x*", "", "-", "-"),
        ("", "né", ".", ".n.é."),
        (r"(\w+)@(\w+)", "me@home", "$2 at ${1}x", "home at mex"),
        ("(?P<n>b)", "abc", "<$n|${n}|$0|$1>", "a<b|b|b|b>c"),
        ("b", "abc", "$", "a$c"),
        ("b", "abc", "$$1 $- ${", "a$1 $- ${c"),
        ("(a)|(b)", "ab", "<$1$2>", "<a><b>"),
        ("b", "abc", r"\1\n", r"a\1\nc"),
        ("é", "aéb", "$0$0", "aééb"),
    ],
)
def test_replace(pattern: str, text: str, template: str, result: str) -> None:
    assert Regex(pattern).replace(text, template) == result


def test_regex_equality_hash_and_display() -> None:
    assert Regex("a", "i") == Regex("a", "i")
    assert Regex("a", "i") != Regex("a")
    assert Regex("a") != "a"
    assert len({Regex("a"), Regex("a"), Regex("b")}) == 2
    assert Regex(r"\d/x", "im").mesh_display() == r"~r/\d/x/im"


@pytest.mark.slow
def test_groups_capture_correctly_in_expanded_repetitions() -> None:
    """RE2 limits repetition counts to 1000, so larger ones are split into several."""
    for letter in "aé":
        found = Regex("(a|é){1500}(b)").captures(letter * 1500 + "b")
        assert found is not None and found[1:] == [letter, "b"]
        found = Regex("((a)|é){0,2500}(b)").captures(letter * 700 + "b")
        assert found is not None and found[1:] == [letter, "a" if letter == "a" else "", "b"]
    replaced = Regex("(?:(a)|(é)|(i)){1001,}(b)").replace(f"i{'é' * 1100}ab", "$1$2$3$4")
    assert replaced == "aéib"


@pytest.mark.slow
def test_a_chain_of_optional_parts_is_compiled_in_linear_time() -> None:
    began = time.process_time()
    for source in ("a?" * 40_000, "a{0,1000}" * 45, "a{0,20000}", "(?:|ba?)" * 12_000):
        assert Regex(source).check().captures("aab") is not None
    # Without our rewriting, RE2 takes minutes to compile the second pattern.
    assert time.process_time() - began < scaled(30)


def test_hostile_patterns_take_linear_time() -> None:
    text = "a" * 100_000
    began = time.process_time()
    assert not Regex("(a*)*b").is_match(text)
    assert not Regex("(a|a)+$").is_match(text + "!")
    assert not Regex(r"(\w+)@(\w+)\.com").is_match(text)
    assert not Regex(r"\b(a|aa)+\b!").is_match("é" + "a" * 1000)
    # A backtracking engine would take minutes on the third pattern and never finish the first.
    assert time.process_time() - began < scaled(20)


def test_re2_is_imported_on_first_use() -> None:
    code = (
        "import sys\n"
        "from meshrt.regex.pattern import Regex\n"
        "regex = Regex('a+')\n"
        "assert not {'re', 're2'} & set(sys.modules)\n"
        "assert regex.is_match('xa')\n"
        "assert 're2' in sys.modules"
    )
    path = [entry for entry in sys.path if entry]
    prelude = f"import sys; sys.path[:0] = {path!r}\n"
    subprocess.run([sys.executable, "-S", "-c", prelude + code], check=True)


FOUND = [
    (r"[0-9]+", "room 101, floor 1", [["101"], ["1"]]),
    (r"(a)|(b)", "ab", [["a", "a", ""], ["b", "", "b"]]),
    (r"a*", "baac", [[""], ["aa"], [""]]),
    (r"\bé\w*", "été, é", [["été"], ["é"]]),
    (r"x", "", []),
    (r"", "é", [[""], [""]]),
]


@pytest.mark.parametrize(("pattern", "text", "found"), FOUND)
def test_find_all_and_parts_return_every_match(
    pattern: str, text: str, found: list[list[str]]
) -> None:
    regex = Regex(pattern).check()
    assert regex.find_all(text) == [groups[0] for groups in found]
    between, again = regex.parts(text)
    assert again == found
    assert between == ([""] if not text else regex.split(text))
    pieces = [
        piece
        for pair in zip(between, [*found, [""]], strict=True)
        for piece in (pair[0], pair[1][0])
    ]
    assert "".join(pieces) == text


@given(st.text(max_size=20), st.sampled_from(["", "i", "m", "s"]))
def test_escaped_string_matches_only_itself(text: str, flags: str) -> None:
    regex = Regex(f"^(?:{escape(text)})$", flags).check()
    assert regex.captures(text) == [text]
    assert not regex.is_match(text + "!")


@pytest.mark.parametrize(
    ("template", "group"), [("$1_x", "1_x"), ("for $2", "2"), ("${b}", "b"), ("$99999999999", "9+")]
)
def test_template_with_an_unknown_group_panics(template: str, group: str) -> None:
    with pytest.raises(Panic, match=f"the pattern has no group `{group}`"):
        Regex("(?P<a>x)").replace("x", template)
