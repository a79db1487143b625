"""The encoding of polls and their replies."""

import pytest

from meshrt.cluster.watches import polls


def test_poll_of_a_later_release_may_have_further_fields() -> None:
    poll = polls.Poll(b"arguments", is_subscribed=True)
    assert polls.decode_poll((*poll, "later", 1)) == poll


@pytest.mark.parametrize(
    "reply",
    [
        polls.Whole((1, 2), (), b"value"),
        polls.Delta((1, 2), (), (b"step",)),
        polls.Panicked("text", "site"),
        polls.Unreadable("text"),
        polls.UnknownRoster(),
    ],
)
def test_reply_of_a_later_release_may_have_further_fields(reply: polls.Reply) -> None:
    decoded = polls.decode_reply((*polls.encode_reply(reply), "later", 1))
    assert (type(decoded), decoded) == (type(reply), reply)
