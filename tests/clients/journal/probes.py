"""Instrumentation that runs inside a node: it records each repetition that an entity recognizes.

With the flag `no-deduplication`, the entity runs a repetition like a new call.
"""

import os

from meshrt.durable.entities.rules.protocol import Request
from meshrt.durable.entities.rules.replies import Replies
from meshrt.durable.entities.runtime import current_driver

_flags: dict[str, bool] = {}


def set_flag(name: str, value: bool) -> None:
    _flags[name] = value


def uncommitted() -> int:
    return current_driver().host.owner.uncommitted


def install() -> None:
    history = os.open(os.environ["HISTORY"], os.O_WRONLY | os.O_APPEND)
    find = Replies.find

    def find_and_record(replies: Replies, request: Request) -> bytes | None:
        reply = None if _flags.get("no-deduplication") else find(replies, request)
        if reply is not None:
            os.write(history, b"repeated\n")
        return reply

    Replies.find = find_and_record
