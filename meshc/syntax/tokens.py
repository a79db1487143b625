"""Result types of the layout pass."""

from typing import NamedTuple


class Recovery(NamedTuple):
    """The result of the first layout run: whether it found unclosed delimiters or extra `end`s."""

    unclosed: bool
    surplus: bool


class Tokens(NamedTuple):
    """The output of the layout pass.

    Attributes:
        kinds: One kind character per token.
        starts, ends: The character offsets of each token.
        items: The half-open token range of each top-level item.
        depths: The stack depth after each token. Empty except during error recovery.
        blamed: The indices of the tokens at which the pass reported an error.
    """

    kinds: str
    starts: list[int]
    ends: list[int]
    items: list[tuple[int, int]]
    depths: list[int]
    blamed: list[int]


class ItemBoundary(NamedTuple):
    """An item boundary, as the number of input tokens, output tokens and items before it."""

    read: int
    output_count: int
    items: int
