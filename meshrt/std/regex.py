"""`Regex`: regular expressions with linear-time matching."""

lazy from collections.abc import Callable

from meshrt.library.functions import mesh, parks
from meshrt.regex.pattern import Regex, RegexTooLarge
from meshrt.regex.syntax import RegexSyntaxError
from meshrt.values import NONE, Err, List, Ok, Some, Variant
from meshrt.values.collections.chunked import join, translate_text

__mesh_preemptible__ = True


@mesh("Regex.compile", "(String) -> Result<Regex, String>", parks=True, reads=True)
def compile_regex(pattern: str) -> Variant:
    """Compile a pattern, or return `Err` if it is invalid or too large.

    The syntax is that of Rust's `regex` crate, which has no lookaround and no backreferences. Flags
    are written inline: `(?i)`, `(?m)`, `(?s)` and `(?x)`.

    Example: Regex.compile("(?i)a+")  # => Ok(~r/(?i)a+/)
    """
    try:
        return Ok(Regex(pattern).check())
    except (RegexSyntaxError, RegexTooLarge) as error:
        return Err(str(error))


@mesh("Regex.is_match", "(Regex, String) -> Bool", parks=True, reads=True, total=True)
def is_match(regex: Regex, text: str) -> bool:
    """Return whether the pattern matches anywhere in the string.

    Example: Regex.is_match(~r/[0-9]+/, "room 101")  # => true
    """
    return regex.is_match(text)


@mesh(
    "Regex.captures", "(Regex, String) -> Option<List<String>>", parks=True, reads=True, total=True
)
def captures(regex: Regex, text: str) -> Variant:
    """Return the leftmost match followed by its capture groups, or `None` if nothing matches.

    A group that did not participate in the match is `""`.

    Example: Regex.captures(~r/(a)|(b)/, "b")  # => Some(["b", "", "b"])
    """
    return NONE if (groups := regex.captures(text)) is None else Some(List.adopt(groups))


@mesh("Regex.find_all", "(Regex, String) -> List<String>", parks=True, reads=True, total=True)
def find_all(regex: Regex, text: str) -> List:
    """Return all non-overlapping matches, from left to right.

    Example: Regex.find_all(~r/[0-9]+/, "room 101, floor 1")  # => ["101", "1"]
    """
    return List.adopt(regex.find_all(text))


@mesh(
    "Regex.captures_all",
    "(Regex, String) -> List<List<String>>",
    parks=True,
    reads=True,
    total=True,
)
def captures_all(regex: Regex, text: str) -> List:
    """Return all matches with their capture groups, each in the format of `Regex.captures`.

    Example: Regex.captures_all(~r/(\\w)=(\\d)/, "a=1 b=2")
             # => [["a=1", "a", "1"], ["b=2", "b", "2"]]
    """
    return List.adopt([List.adopt(groups) for groups in regex.parts(text)[1]])


@mesh("Regex.replace", "(Regex, String, String) -> String", parks=True, reads=True)
def replace(regex: Regex, text: str, template: str) -> str:
    """Replace every match with `template`.

    In the template, `$1` and `$name` insert capture groups, and `$$` inserts a dollar sign.
    Panics if the pattern has no such group. A name includes all following letters, digits and `_`.

    Example: Regex.replace(~r/(\\w+)@(\\w+)/, "me@home", "$2 at $1")  # => "home at me"
    """
    return regex.replace(text, template)


@mesh("Regex.split", "(Regex, String) -> List<String>", parks=True, reads=True)
def split(regex: Regex, text: str) -> List:
    """Split a string at every match. The result includes empty strings.

    Example: Regex.split(~r/\\s+/, " a b")  # => ["", "a", "b"]
    """
    return List.adopt(regex.split(text))


@mesh("Regex.replace_with", "(Regex, String, (List<String>) -> String) -> String")
def replace_with(regex: Regex, text: str, function: Callable[[List], str]) -> str:
    """Replace every match with the result of `function`.

    The function receives the match and its capture groups, in the format of `Regex.captures`.

    Example: Regex.replace_with(~r/\\w+/, "one two", fn found -> String.to_upper(found.head()) end)
             # => "ONE TWO"
    """
    between, matches = _parts(regex, text)
    pieces = [between[0]]
    for groups, following in zip(matches, between[1:], strict=True):
        pieces.append(function(List.adopt(groups)))
        pieces.append(following)
    return join(pieces, "")


@parks
def _parts(regex: Regex, text: str) -> tuple[list[str], list[list[str]]]:
    return regex.parts(text)


@mesh("Regex.escape", "(String) -> String")
def escape(text: str) -> str:
    """Escape the metacharacters in a string, so that a pattern matches it literally.

    Example: Regex.escape("1+1")  # => "1\\\\+1"
    """
    return translate_text(text, _ESCAPED)


_ESCAPED = {ord(character): f"\\{character}" for character in "\\.+*?()|[]{}^$#&-~"}
