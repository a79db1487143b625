"""The regex AST. Flags are already resolved into the nodes."""

from meshrt.regex.classes import CharSet

__mesh_preemptible__ = True


class Node:
    __slots__ = ()


class Chars(Node):
    """A node that matches one character in `set`, or outside of it if `negated`.

    `fold` enables case-insensitive matching. For a literal, `text` is the character.
    """

    __slots__ = ("fold", "negated", "set", "text")

    def __init__(self, chars: CharSet, fold: bool, negated: bool = False, text: str = "") -> None:
        self.set = chars
        self.fold = fold
        self.negated = negated
        self.text = text


class Concat(Node):
    __slots__ = ("parts",)

    def __init__(self, parts: list[Node]) -> None:
        self.parts = parts


class Alternate(Node):
    __slots__ = ("choices",)

    def __init__(self, choices: list[Node]) -> None:
        self.choices = choices


class Repeat(Node):
    """A repetition of `body`. `max_count` is None if it is unbounded."""

    __slots__ = ("body", "greedy", "max_count", "min_count")

    def __init__(self, body: Node, min_count: int, max_count: int | None, greedy: bool) -> None:
        self.body = body
        self.min_count = min_count
        self.max_count = max_count
        self.greedy = greedy


class Group(Node):
    """A capture group. Groups are numbered from 1."""

    __slots__ = ("body", "number")

    def __init__(self, body: Node, number: int) -> None:
        self.body = body
        self.number = number


class Assertion(Node):
    """A zero-width assertion.

    `kind` is `start`, `end`, `line start`, `line end`, `word`, `not word`, `ascii word` or `not
    ascii word`.
    """

    __slots__ = ("kind",)

    def __init__(self, kind: str) -> None:
        self.kind = kind


class Pattern:
    """A parsed pattern. `names` maps the names of capture groups to their numbers."""

    __slots__ = ("groups", "names", "root", "unicode_boundary")

    def __init__(
        self, root: Node, groups: int, names: dict[str, int], unicode_boundary: bool
    ) -> None:
        self.root = root
        self.groups = groups
        self.names = names
        self.unicode_boundary = unicode_boundary
