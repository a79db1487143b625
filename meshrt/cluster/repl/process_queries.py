"""The runtime side of the REPL's process commands, such as `:ps`, `:inbox` and `:kill`."""

from meshrt.cluster.admin.observe_queries import find_process
from meshrt.cluster.node.api import program_node
from meshrt.cluster.repl.tracing import Tracer
from meshrt.process.core.entry_points import code_of
from meshrt.process.core.key_pid import KeyPid, passive_keys
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.system_messages import content_of
from meshrt.process.observe.process_info import information
from meshrt.system.terminal import safe_line
from meshrt.values.printer import format_value


def run_command(session: Process, tracer: Tracer, command: str, argument: str) -> str:
    """Run a command and return its output. An error is one line that starts with `Error: `."""
    if command == "ps":
        return _processes(session)
    if command == "inbox":
        texts = (format_value(content_of(message)) for message in session.mailbox)
        return "".join(f"{safe_line(text)}\n" for text in texts) or "No messages.\n"
    if command == "flush":
        count = len(session.plain_mailbox())
        for _ in range(count):
            # Unlike `clear`, this lets a paused socket continue.
            session.mailbox.popleft()
        return f"Dropped {count} message{'' if count == 1 else 's'}.\n"
    if command == "running":
        return str(_running(argument.split()))
    try:
        process = _find(argument) if command == "kill" else process_of(argument)
    except ValueError as error:
        return f"Error: {error}; `:ps` lists the processes of this node\n"
    if isinstance(process, KeyPid):
        process.exit(session, KILLED, linked=False)
        return f"Killed {process}\n"
    if command == "links":
        links = sorted(str(pid.key_pid or pid) for pid in process.links)
        return "".join(f"{pid}\n" for pid in links) or "No links.\n"
    if command == "trace":
        traced = tracer.toggle(process)
        return f"{process.key_pid or process} is {'traced' if traced else 'no longer traced'}.\n"
    if process is session:
        return "Error: cannot kill the session's own process; use :quit to exit\n"
    process.interrupt(KILLED)
    return f"Killed {process.key_pid or process}\n"


def process_of(text: str) -> Process:
    """Return this node's process with a pid, number, key or name. Raises ValueError."""
    process = _find(text)
    if isinstance(process, KeyPid):
        raise ValueError(f"{text} is blocked, so it has no process")
    return process


def _find(text: str) -> Process | KeyPid:
    process = find_process(program_node().cluster, text)
    if isinstance(process, str):
        raise ValueError(f"{text} runs on the node {process}")
    return process


def _processes(session: Process) -> str:
    rows = [("pid", "name", "status", "mailbox", "location")]
    for process in list(PROCESSES.values()):
        details = dict(information(process))
        place = (
            f"{details['function']} {details['file']}:{details['line']}" if details["file"] else ""
        )
        status = "this session" if process is session else details["status"]
        names = safe_line(details["names"] or details["label"])
        rows.append(
            (safe_line(details["pid"]), names, status, details["mailbox"], safe_line(place))
        )
    for key in passive_keys():
        rows.append((safe_line(str(key.pid)), safe_line(key.title), key.status, "0", ""))
    widths = [max(len(row[at]) for row in rows) for at in range(len(rows[0]))]
    lines = ("  ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in rows)
    return "".join(f"{line}\n" for line in lines)


def _running(modules: list[str]) -> int:
    """Return the number of processes that are running code from these Python modules."""
    count = 0
    for process in PROCESSES.values():
        carrier = getattr(process, "carrier", None)
        frame = getattr(getattr(carrier, "step", None), "__self__", None)
        names = getattr(getattr(frame, "gi_frame", None), "f_globals", {})
        if process.start is not None and code_of(*process.start) is not None:
            names = getattr(process.start[0], "__globals__", {})
        if names.get("__name__") in modules:
            count += 1
    return count
