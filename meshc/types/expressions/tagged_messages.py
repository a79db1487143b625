"""Help for messages that are tagged with atoms, as in Elixir, and so have different types."""

import re
from collections.abc import Sequence

from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.constraints.errors import MISMATCH_CODES
from meshc.types.constraints.solver import Context
from meshc.types.matching.system_messages import system_type

TAG_HELP = (
    "all messages of a process have one type, whatever their tags; define a sum type with a "
    "variant for each tag, such as `Add(Int)` and `Get(Pid<Int>)`"
)


def tag_of(message: tree.Expr | tree.Pattern) -> str | None:
    """Return the name of the atom in `:stop` or `(:add, n)`, or None for another message."""
    first = message.items[0] if isinstance(message, tree.Tuple | tree.PTuple) else message
    return first.name if isinstance(first, tree.Atom | tree.PAtom) else None


def explain_tags(cx: Context, arms: Sequence[tree.Arm], first: int) -> None:
    """Add help to the type errors that the different tags of a `receive` may have caused.

    `first` is the index in `cx.diagnostics` of the first diagnostic about the arms.
    """
    tagged = [arm for arm in arms if tag_of(arm.pattern) and not system_type(arm.pattern)]
    if len({tag_of(arm.pattern) for arm in tagged}) < 2:
        return
    for arm in tagged:
        names = {node.name for node in descendants(arm.pattern) if isinstance(node, tree.PName)}
        for error in cx.diagnostics[first:]:
            start, end = error.span
            uses_part = not names.isdisjoint(re.findall(r"\w+", cx.source.text[start:end]))
            limit = arm.span.end if uses_part else arm.pattern.span.end
            is_new = TAG_HELP not in error.helps
            if error.code in MISMATCH_CODES and arm.span.start <= start < limit and is_new:
                error.helps.insert(0, TAG_HELP)
