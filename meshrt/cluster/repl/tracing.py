"""Live tracing of the messages that a process receives, for `:trace`."""

from collections.abc import Callable

from meshrt.process.behaviours.service import Request
from meshrt.process.core.process import Process
from meshrt.process.core.system_messages import content_of
from meshrt.process.observe.message_trace import leave, listen
from meshrt.system.terminal import safe_line
from meshrt.values.panic import Panic
from meshrt.values.printer import format_value


class Tracer:
    """The traced processes of one session. `print_line` prints a line and must not block."""

    def __init__(self, print_line: Callable[[str], object]) -> None:
        self.print_line = print_line
        self.processes: dict[Process, Callable[[object], object]] = {}

    def toggle(self, process: Process) -> bool:
        """Start or stop tracing a process, and return whether it is now traced."""
        if process in self.processes:
            self._drop(process)
            return False

        def on_message(message: object) -> None:
            self.print_line(f"{_name(process)} received {safe_line(_text(message))}\n")

        self.processes[process] = on_message
        listen(process, on_message)
        process.at_exit(self._on_exit)
        return True

    def close(self) -> None:
        """Stop tracing all processes."""
        for process in [*self.processes]:
            self._drop(process)

    def _drop(self, process: Process) -> None:
        leave(process, self.processes.pop(process))

    def _on_exit(self, process: Process) -> None:
        if process in self.processes:
            reason = process.exit_reason
            text = "normal" if reason is None else safe_line(reason.text)
            self.print_line(f"{_name(process)} exited: {text}\n")
            self._drop(process)


def _name(process: Process) -> str:
    return safe_line(str(process.key_pid or process))


def _text(message: object) -> str:
    if isinstance(message, Request):
        module = message.handler.service.name.rpartition(".")[0]
        return message.mesh_display().removeprefix(f"{module}.")
    try:
        return format_value(content_of(message))
    except Panic as failure:
        return f"a message that cannot be formatted: {failure}"
