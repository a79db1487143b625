"""REPL commands, such as `:type` and `:load`."""

import os
import shlex
import subprocess
import tempfile
import time
from collections.abc import Awaitable, Callable
from functools import partial

import trio

from meshc.build.pipeline import CompilationFailed
from meshc.discovery import ProjectError, read_file
from meshc.source import Source, SourceError, decode_source
from meshc.tools.repl.input_parsing import DISPLAY_PATH
from meshc.tools.repl.shell import Quit, Shell
from meshrt.system import settings
from meshrt.system.atomic_files import overwrite
from meshrt.system.stdio import write_error, write_out
from meshrt.system.terminal import CLEAR_SCREEN, escape_lines
lazy from meshc.tools.repl.documentation import documentation

HELP = """\
Mesh REPL: type an expression to see its value, or a definition to use it later.

  :type E        show the type of an expression without evaluating it
  :doc NAME      show the documentation of a function, module or definition
  :time E        evaluate an expression and show the elapsed time
  :load FILE     load the definitions of a file
  :reload        recompile and reload the project's changed modules
  :edit          edit the last input in $EDITOR
  :save FILE     save the session's inputs; replay them with `meshc repl < FILE`
  :reset         discard all definitions and values
  :ps            list the processes with their mailbox sizes and locations
  :inbox         show the messages in this session's mailbox
  :flush         discard the messages in this session's mailbox
  :links PID     list the links of a process; PID can also be a name, a key or a variable
  :trace PID     start or stop printing the messages that a process receives
  :kill PID      kill a process
  :connect NODE  evaluate inputs on a node (name@host:port); omit NODE to switch back
  :clear         clear the screen
  :quit          exit (or press Ctrl-D)
`it` holds the last value. Ctrl-C interrupts the current input; spawned actors keep running.
"""


async def command(shell: Shell, text: str) -> None:
    """Run the command in `text`, which starts with a colon. Raises `Quit` for `:quit`."""
    name, _, argument = text[1:].partition(" ")
    name, argument = _ABBREVIATIONS.get(name, name), argument.strip()
    if name not in _COMMANDS:
        shell.error(f"Unknown command: :{name}")
        write_error("Type :help for the commands.\n")
    elif name in _REQUIRED_ARGUMENTS and not argument:
        shell.error(f"usage: :{name} {_REQUIRED_ARGUMENTS[name]}")
    else:
        try:
            await _COMMANDS[name](shell, argument)
        except (CompilationFailed, ProjectError) as failure:
            shell.report(failure)


async def _help(shell: Shell, _argument: str) -> None:
    write_out(HELP)


async def _quit(shell: Shell, _argument: str) -> None:
    raise Quit


async def _clear(shell: Shell, _argument: str) -> None:
    write_out(CLEAR_SCREEN)


async def _reset(shell: Shell, _argument: str) -> None:
    shell.session.forget()
    shell.entered.clear()
    write_out("Cleared all definitions and values.\n")


async def _type(shell: Shell, argument: str) -> None:
    source = Source(DISPLAY_PATH, argument)
    parts = shell.session.parts(source)
    if parts and (type_ := shell.session.prepare(source, parts[-1]).type):
        write_out(f"{argument} :: {type_}\n")
    else:
        shell.error(":type takes an expression")


async def _doc(shell: Shell, argument: str) -> None:
    page = documentation(shell.session, argument)
    if page:
        write_out(escape_lines(page))
    elif not shell.documentation(argument):
        shell.failed = True


async def _time(shell: Shell, argument: str) -> None:
    start = time.perf_counter()
    if await shell.evaluate(argument):
        seconds = time.perf_counter() - start
        write_out(f"{seconds * 1000:.1f} ms\n" if seconds < 1 else f"{seconds:.2f} s\n")


async def _load(shell: Shell, argument: str) -> None:
    """Load the definitions of a file into the session."""
    try:
        source = decode_source(read_file(os.path.expanduser(argument), argument), argument)
    except SourceError as error:
        shell.error(str(error))
        return
    prepared = shell.session.prepare_file(source)
    if await shell.perform(prepared, f":load {argument}", quiet=True):
        write_out(f"Loaded '{argument}'\n")


async def _reload(shell: Shell, _argument: str) -> None:
    if shell.session.node is not None:
        shell.error("a remote session cannot replace the modules of the node's program")
        return
    changed = shell.session.project(shell.files())
    job = shell.session.check_project()
    if not changed:
        write_out("Nothing has changed.\n")
        return
    old = await shell.machine.query("running", " ".join(changed))
    job.renewed = changed
    await shell.machine.run(job, ":reload")
    write_out(f"Reloaded {len(changed)} module{'' if len(changed) == 1 else 's'}.\n")
    if old != "0":
        write_out(f"Processes still running old code: {old}\n")


async def _edit(shell: Shell, _argument: str) -> None:
    editor = settings.VISUAL.get() or settings.EDITOR.get()
    if not editor:
        shell.error("set the EDITOR environment variable to use :edit")
        return
    with tempfile.NamedTemporaryFile("w+", suffix=".mpl", encoding="utf-8") as file:
        file.write(shell.last)
        file.flush()
        try:
            await trio.to_thread.run_sync(
                lambda: subprocess.run([*shlex.split(editor), file.name], check=True)
            )
        except (OSError, ValueError, subprocess.CalledProcessError) as error:
            shell.error(f"{editor}: {error}")
            return
        try:
            source = decode_source(read_file(file.name, file.name), file.name)
        except SourceError as error:
            shell.error(str(error))
            return
    text = source.text.rstrip("\n")
    if text.strip():
        shell.last = text
        write_out(text + "\n")
        await shell.evaluate(text)


async def _save(shell: Shell, argument: str) -> None:
    source = "\n".join(f"{text.strip()}\n" for text in shell.entered)
    try:
        overwrite(os.path.expanduser(argument), source.encode())
    except OSError as error:
        shell.error(f"Failed to write '{argument}': {error.strerror or error}")
        return
    count = len(shell.entered)
    write_out(f"Saved {count} input{'' if count == 1 else 's'} to '{argument}'\n")


async def _connect(shell: Shell, argument: str) -> None:
    await shell.connect(argument)
    if argument:
        write_out(f"Connected to {argument}. Type `:connect` to switch back.\n")
    else:
        write_out("Switched back to the original session.\n")


async def _query(name: str, shell: Shell, argument: str) -> None:
    """Run the query `name` about the session, or about the process `argument`."""
    binding = shell.session.names.get(argument)
    if name in _REQUIRED_ARGUMENTS and binding and binding.size:
        source = Source(DISPLAY_PATH, argument)
        job = shell.session.prepare(source, shell.session.parts(source)[0]).job
        argument = (await shell.machine.run(job, argument)).text
    reply = await shell.machine.query(name, argument)
    if reply.startswith("Error: "):
        shell.error(reply.removeprefix("Error: ").rstrip("\n"))
    else:
        write_out(escape_lines(reply))


_COMMANDS: dict[str, Callable[[Shell, str], Awaitable[None]]] = {
    "help": _help,
    "type": _type,
    "doc": _doc,
    "time": _time,
    "load": _load,
    "reload": _reload,
    "edit": _edit,
    "save": _save,
    "reset": _reset,
    "connect": _connect,
    "clear": _clear,
    "quit": _quit,
    **{name: partial(_query, name) for name in ("ps", "inbox", "flush", "links", "kill", "trace")},
}

_ABBREVIATIONS = {"h": "help", "t": "type", "q": "quit"}

_REQUIRED_ARGUMENTS = {
    **dict.fromkeys(("type", "time"), "EXPRESSION"),
    **dict.fromkeys(("load", "save"), "FILE"),
    **dict.fromkeys(("links", "kill", "trace"), "PID"),
    "doc": "NAME",
}

NAMES = tuple(f":{name}" for name in _COMMANDS)
