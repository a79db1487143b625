"""What stands in a table's dict for keys that are *computed*
(`meshrt.values.collections.persistent_dict`): to hash them and to compare them may take code of the
program, which may run for long, or wait.

A token is equal to itself alone, so changes and moves of the dict call nothing. To find a computed
key in a version is a matter of three steps: the key is hashed; the tokens with that hash in the
version are written down; their keys are compared with the key. What comes of it is true for good,
because no version ever changes, so others may use the dict, and take it over, during the first step
and the last.

Most programs have no such keys, so the table imports this module when it meets the first.
"""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, TypeAlias

    Tokens: TypeAlias = dict[int, list["KeyHandle"]]
    """By the hash of the key, all that have been in a dict since it was made."""


class KeyHandle:
    """A computed key that is, or was, in a table."""

    __slots__ = ("key",)

    def __init__(self, key: Any) -> None:
        self.key = key
