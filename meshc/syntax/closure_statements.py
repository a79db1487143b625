"""Lookahead that tells a closure from a definition, for a statement that starts with `fn name`.

    fn x -> x + 1 end                    # a closure
    fn pi -> Float = 3.14                # a definition without parameters
    fn Some(n) -> n | None -> 0 end      # a closure

The two forms can agree up to the end of a result type or a guard. The token after that decides.
"""

from collections.abc import Callable, Sequence

from meshc.syntax.token_kinds import CODE, kind_set

_ID, _NL, _ARROW, _WHEN, _DO, _LP = (CODE[n] for n in ("ID", "NL", "->", "when", "do", "("))
_OPENING, _CLOSING = kind_set("( [ { %{ IOPEN"), kind_set(") ] } ICLOSE")
_ONLY_AFTER_PARAMETER = kind_set(", :: |")
_IN_PATTERN = kind_set(". {")
_IN_TYPE = kind_set("ID -> . , < > ( ) ? ! NL")
_AFTER_RESULT = kind_set("= do where when")
_AFTER_GUARD = kind_set("-> do = end ; EOF")


def starts_closure(
    kinds: Sequence[str], word: Callable[[int], str], name: int, *, is_top_level: bool
) -> bool:
    """Return whether the name after a `fn` starts the parameters of a closure.

    Args:
        kinds: The token kinds before layout.
        word: Returns the source text of a token.
        name: The index of the name.
        is_top_level: Whether the statement is outside all blocks. An incomplete header is then
            read as a definition, because that error is clearer.
    """
    at = name + 1
    is_upper = word(name)[0].isupper()
    if is_upper and kinds[at] == _LP:
        at = _after_brackets(kinds, at)
    elif is_upper and kinds[at] in _IN_PATTERN:
        return True
    while kinds[at] == _NL:
        at += 1
    if kinds[at] == _ARROW:
        return not _is_result_type(kinds, word, at + 1, is_top_level=is_top_level)
    if kinds[at] == _WHEN:
        end = _guard_end(kinds, at)
        # In `fn x when x > 0 do`, the guard of a definition could not read `x` as a value.
        is_read = not is_upper and word(name) in map(word, range(at, end))
        return kinds[end] == _ARROW or (kinds[end] == _DO and is_read)
    return kinds[at] in _ONLY_AFTER_PARAMETER or (kinds[at] == _ID and word(at) == "as")


def _after_brackets(kinds: Sequence[str], at: int) -> int:
    """Return the index after the bracket that closes the one at `at`, or the index of EOF."""
    depth = 0
    while at < len(kinds) - 1:
        depth += (kinds[at] in _OPENING) - (kinds[at] in _CLOSING)
        at += 1
        if not depth:
            break
    return at


def _guard_end(kinds: Sequence[str], at: int) -> int:
    """Return the index of the token that ends the guard at `at`."""
    while kinds[at] not in _AFTER_GUARD:
        at = _after_brackets(kinds, at) if kinds[at] in _OPENING else at + 1
    return at


def _is_result_type(
    kinds: Sequence[str], word: Callable[[int], str], at: int, *, is_top_level: bool
) -> bool:
    """Return whether the tokens from `at` on are the result type of a definition."""
    if is_top_level and kinds[at] in _AFTER_RESULT:
        return True
    has_type = False
    while kinds[at] in _IN_TYPE:
        if kinds[at] == _LP and kinds[at - 1] == _ID and word(at - 1) != "Fun":
            # This is a call, so a `do` after it starts a trailing closure.
            return False
        if is_top_level and has_type and kinds[at] == _NL and kinds[at + 1] != CODE["end"]:
            return True
        has_type |= kinds[at] not in (_ARROW, _NL)
        at += 1
    return has_type and kinds[at] in _AFTER_RESULT
