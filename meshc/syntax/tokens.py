"""Result types of the layout pass."""

from __future__ import annotations

from typing import NamedTuple


class Recovery(NamedTuple):
    """What the first run found: blocks or brackets left open, ends that close nothing."""

    unclosed: bool
    surplus: bool


class Tokens(NamedTuple):
    """Tokens after layout.

    `kinds` is a string, `starts` and `ends` are character offsets. `items` are half-open
    token ranges. `depths`, the stack depth behind every token, is empty unless recovering;
    `blamed` are the tokens at which this pass has reported an error.
    """

    kinds: str
    starts: list[int]
    ends: list[int]
    items: list[tuple[int, int]]
    depths: list[int]
    blamed: list[int]


class Place(NamedTuple):
    """Where an item begins: how many tokens were read, how many written, and how many items were
    done."""

    read: int
    written: int
    items: int
