"""`IO`: standard input and standard error."""

lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std.blocking_calls import attempt
from meshrt.system.decoding import not_utf8
from meshrt.system.line_reader import STANDARD_INPUT, read_lines, text_of
from meshrt.system.os_errors import system_text
from meshrt.system.stdio import write_error, write_out
from meshrt.system.terminal import escape_controls
from meshrt.values import NONE, Err, Ok, Panic, Some, Variant, inspect
from meshrt.values.collections.iter import Iter
from meshrt.values.preemption_marks import preemptible_in_callback


@mesh("IO.read_line", "() -> Result<String, String>", parks=True)
def read_line() -> Variant:
    """Read the next line of standard input, without its line ending.

    Returns `Err("end of input")` after the last line, where `IO.next_line` returns `None`. Returns
    another `Err` if reading fails or the line is not UTF-8.

    Example: let name = IO.read_line().unwrap_or("nobody")
    """
    try:
        line = STANDARD_INPUT.next()
    except OSError as error:
        return Err(system_text(error))
    if isinstance(line, bytes):
        return Err(not_utf8(line))
    return Err("end of input") if line is None else Ok(line)


@mesh("IO.next_line", "() -> Option<String>", parks=True)
def next_line() -> Variant:
    """Return the next line of standard input without its line ending, or `None` at the end of
    input.

    Panics if the line is not UTF-8, for which `IO.read_line` returns an `Err`.

    Example: let answer = IO.next_line().unwrap_or("no")
    """
    try:
        line = STANDARD_INPUT.next()
        return NONE if line is None else Some(text_of(line))
    except (OSError, ValueError) as error:
        raise Panic(f"IO.next_line: {system_text(error)}") from None


@mesh("IO.lines", "() -> Iter<String>")
def lines() -> Iter:
    """Return the remaining lines of standard input as they arrive, without line endings.

    The iterator panics at a line that is not UTF-8.

    Example: let errors = IO.lines().filter(fn line -> line.contains("ERROR") end).count()
    """
    return Iter(read_lines(STANDARD_INPUT, "IO.lines"))


@mesh("IO.read_all", "() -> Result<String, String>", parks=True)
def read_all() -> Variant:
    """Read the rest of standard input as a string, which is empty at the end of input.

    Returns `Err` if reading fails or the input is not UTF-8.

    Example: let words = IO.read_all()?.words()
    """
    return attempt(STANDARD_INPUT.rest)


@mesh("IO.read_bytes", "() -> Result<Bytes, String>", parks=True)
def read_bytes() -> Variant:
    """Read the rest of standard input as Bytes.

    Example: let compressed = Bytes.gzip(IO.read_bytes()?)
    """
    return attempt(STANDARD_INPUT.rest_as_bytes)


@mesh("IO.inspect", "(T) -> T where T: Debug", parks=True)
@preemptible_in_callback
def inspect_value(value: Any) -> Any:
    """Write the debug representation of a value to standard error, and return the value.

    This is useful in the middle of a pipeline. Control characters are escaped.

    Example: [2, 1] |> IO.inspect() |> List.sort()  # => [1, 2]
    """
    write_error(escape_controls(inspect(value)) + "\n")
    return value


@mesh("IO.inspect/2", "(T, String) -> T where T: Debug", parks=True)
@preemptible_in_callback
def inspect_labelled(value: Any, label: str) -> Any:
    """Write a value like `IO.inspect`, prefixed with a label.

    Example: [2, 1] |> IO.inspect("unsorted") |> List.sort()  # => [1, 2]
    """
    write_error(escape_controls(f"{label}: {inspect(value)}") + "\n")
    return value


@mesh("IO.eprintln", "(String) -> ()", parks=True)
def eprintln(text: str) -> None:
    """Write a string and a newline to standard error.

    Example: IO.eprintln("careful")
    """
    write_error(text + "\n")


@mesh("IO.puts", "(String) -> ()", parks=True)
def puts(text: str) -> None:
    """Write a string and a newline to standard output.

    Kept for compatibility. Use `println`, which is the same function.

    Example: IO.puts("hi")
    """
    write_out(text + "\n")
