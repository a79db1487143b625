"""The boundaries around replies, remote messages and file changes.

Those around commits, steps, SQL statements, notes and HTTP requests are announced by the modules
that also record them in the trace.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial, wraps
from typing import Any, Final

from meshrt.node.wire.messages import Send, SendMany
from meshrt.sim import patches
from meshrt.sim.boundaries import reach, reach_in_process
from meshrt.sim.events.recording import call_text, record
from meshrt.values.preemption_marks import preemptible_passthrough

_FILE_CHANGES: Final = ("write", "write_bytes", "append", "rename", "copy", "delete", "delete_all")


def _reach_after(owner: object, name: str, event: Callable[..., str]) -> None:
    """Announce the event `event(*arguments)` after each call of a function that cannot suspend."""
    function = getattr(owner, name)

    @preemptible_passthrough
    @wraps(function)
    def call(*arguments: Any) -> Any:
        result = function(*arguments)
        reach(event(*arguments))
        return result

    patches.replace(owner, name, call)


def _qualified(owner: str, function: str) -> str:
    return f"{owner}.{function}".removeprefix("Main.")


@patches.each_copy("meshrt.std.file")
def _announce_file_changes(module: Any) -> None:
    def record_change(name: str, path: str, *arguments: object) -> str:
        # The path of a shared file would fill the line.
        text = call_text("File", name, (path.rpartition("../")[2], *arguments))
        record("file", f"calls {text}")
        return f"after File.{name}"

    for name in _FILE_CHANGES:
        _reach_after(module, name, partial(record_change, name))


@patches.each_copy("meshrt.node.remote_pid")
def _announce_sends(module: Any) -> None:
    def send_event(_pid: object, message: object) -> str:
        return f"after send {getattr(message, 'mesh_name', '')}".rstrip()

    def cast_event(_pid: object, handler: tuple[str, str, str], _arguments: object) -> str:
        return f"after send {_qualified(*handler[:2])}"

    _reach_after(module.RemotePid, "send", send_event)
    _reach_after(module.RemotePid, "cast", cast_event)


@patches.each_copy("meshrt.node.driver")
def _announce_remote_calls(driver: Any) -> None:
    def receive(node: object, connection: object, messages: list[Any]) -> None:
        # A network fault at this point loses or delays only the reply.
        for message in messages:
            if isinstance(message, driver.Request):
                reach(f"before call {_qualified(message.service, message.handler)}")
            elif isinstance(message, driver.Call | driver.Spawn):
                reach(f"before call {message.name.removeprefix('Main.')}")
            elif isinstance(message, driver.CallReply):
                reach("after reply")
            elif isinstance(message, Send | SendMany):
                reach("before receive")
        real(node, connection, messages)

    real = patches.replace(driver, "receive", receive)


@patches.each_copy("meshrt.entities.rules.instrument")
def _announce_entity_replies(_module: object) -> None:
    from meshrt.entities.rules.caller import Call
    from meshrt.entities.rules.instrument import INSTRUMENTS, EntityInstrument, Steps
    from meshrt.entities.rules.protocol import OK
    from meshrt.sim.events.commit_events import handler_label

    class Announcer(EntityInstrument):
        def call_started(self, me: object, call: Call, steps: Steps) -> Steps:
            yield from steps
            if call.status == OK:
                label = handler_label(call.address[0], call.fields.handler)
                yield from reach_in_process(me, f"after reply {label}")

    INSTRUMENTS.append(Announcer())
