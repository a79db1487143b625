"""Handles for map keys with user-defined hashing or equality.

Hashing or comparing such a *computed* key may call user code, which can run for a long time or
block. The dict in a `PersistentDict` therefore stores a `KeyHandle` (a token) instead of the key. A
token equals only itself, so dict operations never call user code.

A lookup has three steps: hash the key, collect this version's tokens with that hash, and compare
their keys with the key. Versions are immutable, so the result stays valid even if other processes
use or reroot the dict during the first or last step.

Most programs have no computed keys, so this module is imported on first use.
"""

lazy from typing import Any

type Tokens = dict[int, list[KeyHandle]]
"""All tokens that a dict has ever contained, by the hash of their keys."""


class KeyHandle:
    """The token that represents a computed key in a dict."""

    __slots__ = ("key",)

    def __init__(self, key: Any) -> None:
        self.key = key
