"""`IO`: standard input and standard error."""

from __future__ import annotations

from meshrt.crash_report import system_text
from meshrt.library import mesh
from meshrt.line_reader import NOT_UTF8, STANDARD_INPUT, readable, texts_of
from meshrt.std.blocking_calls import attempt
from meshrt.system.stdio import write_error, write_out
from meshrt.system.terminal import escape_controls
from meshrt.values import NONE, Err, Ok, Panic, Some, Variant, inspect
from meshrt.values.collections.iter import Iter
from meshrt.values.preemption_marks import preemptible_in_callback

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


@mesh("IO.read_line", "() -> Result<String, String>", parks=True)
def read_line() -> Variant:
    """The next line of standard input without its end. At the end of input it is `Ok("")`, as for
    an empty line: `IO.next_line` tells them apart.

    Example: IO.read_line() == Ok("")
    """
    try:
        line = STANDARD_INPUT.next()
    except OSError as error:
        return Err(system_text(error))
    if isinstance(line, bytes):
        return Err(NOT_UTF8)
    return Ok(line or "")


@mesh("IO.next_line", "() -> Option<String>", parks=True)
def next_line() -> Variant:
    """The next line of standard input without its end; `None` at the end of input. What is not
    UTF-8 becomes U+FFFD.

    Example: IO.next_line() == None
    """
    try:
        line = STANDARD_INPUT.next()
    except OSError as error:
        raise Panic(f"IO.next_line: {system_text(error)}") from None
    return NONE if line is None else Some(readable(line))


@mesh("IO.lines", "() -> Iter<String>")
def lines() -> Iter:
    """The lines of standard input that are left, without their ends, as they come. What is not
    UTF-8 becomes U+FFFD.

    Example: IO.lines().count() == 0
    """
    return Iter(texts_of(STANDARD_INPUT, "IO.lines"))


@mesh("IO.read_all", "() -> Result<String, String>", parks=True)
def read_all() -> Variant:
    """What is left of standard input, as it is; at its end `Ok("")`.

    Example: IO.read_all() == Ok("")
    """
    return attempt(STANDARD_INPUT.rest)


@mesh("IO.inspect", "(T) -> T where T: Debug", parks=True)
@preemptible_in_callback
def inspect_value(value: Any) -> Any:
    """Writes the debug text of a value to standard error, with control characters escaped. Returns
    the value, so it fits in the middle of a pipe.

    Example: IO.inspect(["a"]).length() == 1
    """
    write_error(escape_controls(inspect(value)) + "\n")
    return value


@mesh("IO.inspect/2", "(T, String) -> T where T: Debug", parks=True)
@preemptible_in_callback
def inspect_labelled(value: Any, label: str) -> Any:
    """As `IO.inspect`, with a label before the text.

    Example: IO.inspect(["a"], "letters").length() == 1
    """
    write_error(escape_controls(f"{label}: {inspect(value)}") + "\n")
    return value


@mesh("IO.eprintln", "(String) -> ()", parks=True)
def eprintln(text: str) -> None:
    """Writes the text and a newline to standard error.

    Example: IO.eprintln("careful") == ()
    """
    write_error(text + "\n")


@mesh("IO.puts", "(String) -> ()", parks=True)
def puts(text: str) -> None:
    """`println`.

    Example: IO.puts("hi") == ()
    """
    write_out(text + "\n")
