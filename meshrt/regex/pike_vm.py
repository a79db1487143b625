"""The Pike VM, for Unicode word boundaries and for patterns that RE2 compiles too slowly.

It simulates an NFA with a list of threads in priority order (K. Thompson, "Regular expression
search algorithm", CACM 11(6), 1968; R. Pike's form with captures, described in R. Cox, "Regular
expression matching: the virtual machine approach", 2009). Each input character is read once, and
each instruction is visited at most once per character. The time is therefore bounded by the product
of the input length and the program length.

Class membership is queried from RE2 one character at a time, and cached.
"""

lazy from typing import Any

from meshrt.regex.classes import WORD
from meshrt.regex.emit import TooLarge, char_class
from meshrt.regex.nodes import Alternate, Assertion, Chars, Concat, Group, Node, Pattern, Repeat
from meshrt.regex.re2_binding import compile_pattern, search
lazy from meshrt.regex.re2_types import Compiled

type Slots = tuple[int, ...]

__mesh_preemptible__ = True

_LARGEST = 100_000
"""The characters, classes and operators of a regular expression with its repetitions written out.
`a{500}` has 500.

Limit (library, items): The pattern is invalid.

These are the instructions of the Pike VM, which runs each pattern that is too large for RE2.
"""

CHARACTER, SPLIT, JUMP, SAVE, CHECK, MATCH = range(6)


class Members:
    """A cached membership test for a character class."""

    __slots__ = ("_cache", "_class")

    def __init__(self, pattern: str) -> None:
        self._class: Compiled = compile_pattern(f"\\A{pattern}\\z")
        self._cache: dict[str, bool] = {}

    def __contains__(self, character: str) -> bool:
        is_member = self._cache.get(character)
        if is_member is None:
            is_member = (
                search(self._class, character.encode("utf-8", "surrogatepass"), 0) is not None
            )
            self._cache[character] = is_member
        return is_member


_word: list[Members] = []


def _is_word(character: str) -> bool:
    if character.isascii():
        return character.isalnum() or character == "_"
    if not _word:
        _word.append(Members(f"[{WORD.unicode}]"))
    return character in _word[0]


class PikeVM:
    """A pattern compiled to VM instructions. The constructor raises `TooLarge`."""

    def __init__(self, pattern: Pattern) -> None:
        self._code: list[tuple[int, Any, Any]] = []
        self._classes: dict[str, Members] = {}
        self._slots = 2 * (pattern.groups + 1)
        self._compile(pattern.root)
        self._add(MATCH)

    # Compilation.

    def _add(self, operation: int, first: Any = None, second: Any = None) -> int:
        if len(self._code) >= _LARGEST:
            raise TooLarge
        self._code.append((operation, first, second))
        return len(self._code) - 1

    def _compile(self, node: Node) -> None:
        code = self._code
        if isinstance(node, Chars):
            text = char_class(node, True)
            text = f"(?i:{text})" if node.fold else text
            members = self._classes.get(text)
            if members is None:
                members = self._classes[text] = Members(text)
            self._add(CHARACTER, members)
        elif isinstance(node, Concat):
            for part in node.parts:
                self._compile(part)
        elif isinstance(node, Alternate):
            ends: list[int] = []
            for choice in node.choices[:-1]:
                split = self._add(SPLIT)
                self._compile(choice)
                ends.append(self._add(JUMP))
                code[split] = (SPLIT, split + 1, len(code))
            self._compile(node.choices[-1])
            for end in ends:
                code[end] = (JUMP, len(code), None)
        elif isinstance(node, Group):
            self._add(SAVE, 2 * node.number)
            self._compile(node.body)
            self._add(SAVE, 2 * node.number + 1)
        elif isinstance(node, Repeat):
            self._repeat(node)
        else:
            assert isinstance(node, Assertion)
            self._add(CHECK, node.kind)

    def _repeat(self, node: Repeat) -> None:
        code = self._code
        if node.max_count is None:
            # Compile x* as (x+)?, which preserves the priorities when x matches the empty string.
            skip = self._add(SPLIT) if not node.min_count else None
            for _ in range(node.min_count - 1):
                self._compile(node.body)
            start = len(code)
            self._compile(node.body)
            again = self._add(SPLIT)
            self._choose(again, start, len(code), node.greedy)
            if skip is not None:
                self._choose(skip, start, len(code), node.greedy)
            return
        for _ in range(node.min_count):
            self._compile(node.body)
        splits: list[int] = []
        for _ in range(node.max_count - node.min_count):
            splits.append(self._add(SPLIT))
            self._compile(node.body)
        for split in splits:
            self._choose(split, split + 1, len(code), node.greedy)

    def _choose(self, at: int, into: int, past: int, greedy: bool) -> None:
        self._code[at] = (SPLIT, into, past) if greedy else (SPLIT, past, into)

    # Execution.

    def search(self, text: str, start: int) -> list[tuple[int, int]] | None:
        """Return the spans of the leftmost match at or after `start` and of its groups, or None.

        An unmatched group has the span (-1, -1).
        """
        code = self._code
        empty: Slots = (-1,) * self._slots
        threads: list[tuple[int, Slots]] = []
        matched_slots: Slots | None = None
        for at in range(start, len(text) + 1):
            if matched_slots is None:
                # Start a new thread here, with a lower priority than the running threads.
                self._follow(0, (at, *empty[1:]), text, at, threads, {pc for pc, _ in threads})
            elif not threads:
                break
            character = text[at : at + 1]
            following: list[tuple[int, Slots]] = []
            visited: set[int] = set()
            for pc, slots in threads:
                operation, members, _ = code[pc]
                if operation == MATCH:
                    matched_slots = (slots[0], at, *slots[2:])
                    break  # The remaining threads have a lower priority.
                if character and character in members:
                    self._follow(pc + 1, slots, text, at + 1, following, visited)
            threads = following
        if matched_slots is None:
            return None
        return list(zip(matched_slots[::2], matched_slots[1::2], strict=True))

    def _follow(
        self,
        pc: int,
        slots: Slots,
        text: str,
        at: int,
        threads: list[tuple[int, Slots]],
        visited: set[int],
    ) -> None:
        """Add the threads that are reachable from `pc` without consuming input."""
        code = self._code
        stack = [(pc, slots)]
        while stack:
            pc, slots = stack.pop()
            if pc in visited:
                continue
            visited.add(pc)
            operation, first, second = code[pc]
            if operation == JUMP:
                stack.append((first, slots))
            elif operation == SPLIT:
                stack.append((second, slots))
                stack.append((first, slots))
            elif operation == SAVE:
                stack.append((pc + 1, (*slots[:first], at, *slots[first + 1 :])))
            elif operation == CHECK:
                if _holds(first, text, at):
                    stack.append((pc + 1, slots))
            else:
                threads.append((pc, slots))


def _holds(kind: str, text: str, at: int) -> bool:
    """Return whether an assertion holds before the character at `at`."""
    if kind == "start":
        return at == 0
    if kind == "end":
        return at == len(text)
    if kind == "line start":
        return at == 0 or text[at - 1] == "\n"
    if kind == "line end":
        return at == len(text) or text[at] == "\n"
    before = at > 0 and _is_word(text[at - 1])
    after = at < len(text) and _is_word(text[at])
    if "ascii" in kind:
        before = before and text[at - 1].isascii()
        after = after and text[at].isascii()
    return (before != after) == (not kind.startswith("not"))
