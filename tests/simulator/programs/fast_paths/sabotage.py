"""Bugs in the fast paths of the running machine's copy of the runtime."""

import sys
from typing import Any

from meshrt.sim.kernel import sim


def _replace_slot(name: str, change: Any) -> None:
    server = sys.modules["meshrt.process.behaviours.service"].Server
    slot = getattr(server, name)
    setattr(server, name, property(slot.__get__, lambda self, value: change(slot, self, value)))


def lose_inline_state() -> None:
    """Discard the state that a handler returns on the stack of its caller."""

    def change(slot: Any, server: Any, state: object) -> None:
        if sys._getframe(2).f_code.co_name != "request_at_once":
            slot.__set__(server, state)

    _replace_slot("state", change)


def corrupt_handed_requests() -> None:
    """Change the argument of a request that is handed directly to an idle service."""

    def change(slot: Any, server: Any, request: Any) -> None:
        if request is not None:
            request.arguments = (0,)
        slot.__set__(server, request)

    _replace_slot("handed", change)


def negate_in_send() -> None:
    """Add a rule to `send` that its inlined copy lacks."""
    process = sys.modules["meshrt.process.core.process"].Process
    send = process.send
    process.send = lambda self, value: send(self, -value if isinstance(value, int) else value)


def lose_inline_rows() -> None:
    """Drop the rows of a query that runs in the scheduler's thread."""
    database = sys.modules["meshrt.sql.sqlite.database"].Database
    run = database._run

    def read(*arguments: Any) -> Any:
        result = run(*arguments)
        is_inline = sys._getframe(1).f_code.co_name == "select_inline"
        return (result[0], []) if is_inline and result is not None else result

    database._run = read


def seed() -> int:
    return sim.options.seed


def traced(prefix: str) -> int:
    return sum(event.kind == "message" and event.text.startswith(prefix) for event in sim.trace)
