"""Estimation of a pattern's compiled size, without compiling it.

RE2 unrolls counted repetitions, and a Unicode class such as `\\w` needs more than a thousand
instructions for each copy. A pattern of ten characters can therefore take a second to compile.
"""

from meshrt.regex.nodes import Alternate, Chars, Concat, Group, Node, Pattern, Repeat

__mesh_preemptible__ = True

# An upper bound on the instructions for a class that uses Unicode properties.
_PROPERTIES = 1400
# Parsing one property takes as long as compiling this many instructions.
_PER_PROPERTY = 100
# The instructions for each character of a class's RE2 syntax, and the base cost of a class.
_PER_CHARACTER = 1
_CLASS = 8


class SizeEstimate:
    """The estimated size of a pattern.

    Attributes:
        positions: The number of states in the unrolled pattern. In the worst case, a search visits
            all of them for each input character.
        instructions: The approximate number of RE2 instructions.
    """

    __slots__ = ("instructions", "positions")

    def __init__(self, positions: int, instructions: int) -> None:
        self.positions = positions
        self.instructions = instructions


def estimate_size(pattern: Pattern, *, unicode: bool = True) -> SizeEstimate:
    """Estimate the size of the Unicode or ASCII form, in time linear in the pattern's length."""
    return SizeEstimate(*_weigh(pattern.root, unicode))


def _weigh(node: Node, unicode: bool) -> tuple[int, int]:
    if isinstance(node, Chars):
        if node.text:
            # One instruction for each byte of UTF-8, in each case.
            return 1, (1 if node.text.isascii() else 3) * (2 if node.fold else 1)
        return 1, _of_class(node.set.unicode if unicode else node.set.ascii)
    if isinstance(node, Concat | Alternate):
        positions = instructions = 1
        for part in node.parts if isinstance(node, Concat) else node.choices:
            inside = _weigh(part, unicode)
            positions += inside[0]
            instructions += inside[1]
        return positions, instructions
    if isinstance(node, Group):
        positions, instructions = _weigh(node.body, unicode)
        return positions + 1, instructions + 2
    if isinstance(node, Repeat):
        positions, instructions = _weigh(node.body, unicode)
        times = max(node.min_count, node.max_count or 0, 1)
        return (positions + 1) * times, (instructions + 1) * times
    return 1, 1


def _of_class(class_text: str) -> int:
    if properties := class_text.count(r"\p"):
        return _PROPERTIES + _PER_PROPERTY * properties + _PER_CHARACTER * len(class_text)
    return _CLASS + _PER_CHARACTER * len(class_text)
