"""The values that a trace shows for the polls of watches and for their replies.

Both travel as plain tuples through the hooks of ordinary calls, and the hook of a reply often does
not know the handler. They are therefore recognized by their fields.
"""

import sys
from collections.abc import Sequence


class _Summary:
    """A string that is printed without quotation marks."""

    def __init__(self, text: str) -> None:
        self._text = text

    def mesh_display(self) -> str:
        return self._text


def unwrapped(values: Sequence[object]) -> Sequence[object]:
    """Return the arguments of a poll, the content of its reply, or any other `values` unchanged.

    Raises `UnreadableState` if the running machine's build cannot decode them.
    """
    # Recording must not import anything.
    if (polls := sys.modules.get("meshrt.cluster.watches.polls")) is None:
        return values
    decode = sys.modules["meshrt.cluster.terms.stored"].decode_term
    match values:
        case [(bytes(), bool(), (int(), int()), bool(), _, _, tuple()) as fields]:
            return [*decode(polls.Poll._make(fields).arguments)]
        case [(0 | 1, (int(), int()), tuple(), bytes() | tuple()) as fields]:
            reply = polls.decode_reply(fields)
            if isinstance(reply, polls.Whole):
                return [decode(reply.data)]
            return [_Summary("(changed)" if reply.steps else "(unchanged)")]
    return values
