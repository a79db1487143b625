"""The boundaries around the replies of entities and file changes.

Those around commits, steps, SQL statements, notes and HTTP requests are announced by the modules
that also record them in the trace.
"""

from collections.abc import Callable
from functools import wraps
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import patches
from meshrt.sim.boundaries import reach, reach_in_process
from meshrt.sim.events.commit_events import handler_label
from meshrt.sim.events.recording import call_text, record
from meshrt.values.preemption_marks import preemptible_passthrough

if TYPE_CHECKING:
    from meshrt.library.functions import LibraryFunction

_FILE_CHANGES: Final = ("write", "write_bytes", "append", "rename", "copy", "delete", "delete_all")


def _announce_if_change(entry: LibraryFunction, function: Callable[..., Any]) -> Callable[..., Any]:
    name = entry.python_name
    if entry.python_module != "meshrt.std.file" or name not in _FILE_CHANGES:
        return function

    @preemptible_passthrough
    @wraps(function)
    def call(path: str, *arguments: object) -> object:
        result = function(path, *arguments)
        # The path of a shared file would fill the line.
        text = call_text("File", name, (path.rpartition("../")[2], *arguments))
        record("file", f"calls {text}")
        reach(f"after File.{name}")
        return result

    return call


@patches.each_copy("meshrt.library.functions")
def _announce_file_changes(_module: object) -> None:
    from meshrt.library.functions import WRAPPERS

    # A change must be recorded before a preemption can follow it.
    WRAPPERS.insert(0, _announce_if_change)


@patches.each_copy("meshrt.durable.entities.rules.instrument")
def _announce_entity_replies(_module: object) -> None:
    from meshrt.durable.entities.rules.caller import Call
    from meshrt.durable.entities.rules.instrument import INSTRUMENTS, EntityInstrument, Steps
    from meshrt.durable.entities.rules.protocol import OK

    class Announcer(EntityInstrument):
        def call_started(self, me: object, call: Call, steps: Steps) -> Steps:
            yield from steps
            if call.status == OK:
                label = handler_label(call.fields.type, call.fields.handler)
                yield from reach_in_process(me, f"after reply {label}")

    INSTRUMENTS.append(Announcer())
