"""The next steps for a run that has a problem. Logs, commands and the dashboard share them."""

import shlex
from typing import NamedTuple

from meshrt.durable.workflows.rules.journal import AWAIT
from meshrt.durable.workflows.rules.record import (
    BLOCKED,
    CANCELLED,
    FORCED,
    RETRYING,
    Address,
    Record,
    short_name,
)


class Remedy(NamedTuple):
    """A piece of advice without its final punctuation, and the shell command that follows it."""

    text: str
    command: str = ""

    def __str__(self) -> str:
        return f"{self.text}: `{self.command}`" if self.command else self.text


def remedies(address: Address, record: Record) -> list[Remedy]:
    """Return the operator's choices for a run, which are none if it has no problem."""
    if record.state == BLOCKED and "\0" in address.id:
        text = "A shell cannot pass this id, so select the run with filters to resume or cancel it"
        return [Remedy(text)]
    if record.state == BLOCKED:
        return [*_repairs(address, record), _cancellation(address, record)]
    if record.state == RETRYING:
        return [Remedy("The run tries again by itself")]
    if child := record.awaited_child:
        return [Remedy("See why the child has not finished", _command("show", child))]
    if not (record.is_failed or record.state == CANCELLED):
        return []
    choices = [Remedy("The run cannot be resumed. To try again, start one with a new id")]
    if record.cancellation == FORCED and (record.has_compensations or record.is_committed):
        choices.append(Remedy("It was cancelled by force, so undo its remaining effects yourself"))
    if parent := record.start.parent:
        choices.append(Remedy("See how its parent has reacted", _command("show", parent.address)))
    return choices


def _repairs(address: Address, record: Record) -> list[Remedy]:
    if record.is_stranded:
        text = "Deploy a build that can replay the run. To check one, run this in its directory"
        return [Remedy(text, "meshc workflows check .")]
    resume = Remedy("Fix the cause, and resume the run", _command("resume", address))
    operation = record.operation
    if operation and operation.kind == AWAIT and (target := operation.target):
        other = _command("show", Address(*target))
        return [Remedy("Look for the cause in the run that it awaits", other), resume]
    return [resume]


def _cancellation(address: Address, record: Record) -> Remedy:
    cannot_compensate = record.is_stranded and record.has_compensations
    if record.is_committed or record.is_compensating or cannot_compensate:
        return Remedy("Or give up, and undo nothing more", _command("cancel --force", address))
    text = "Or give up, and run its compensations" if record.has_compensations else "Or give up"
    return Remedy(text, _command("cancel", address))


def _command(action: str, address: Address) -> str:
    """Return the line that applies an action of `meshc workflows` to a run in a POSIX shell.

    It is "" if the id cannot be an argument.
    """
    if "\0" in address.id:
        # A shell would cut the id there, and the command would then apply to another run.
        return ""
    separator = " --" if address.id.startswith("-") else ""
    name = _quote(short_name(address.type))
    return f"meshc workflows {action}{separator} {name} {_quote(address.id)}"


def _quote(word: str) -> str:
    if word.isprintable():
        return shlex.quote(word)
    # Terminals and logs escape control characters, which would change a word in plain quotes.
    escaped = (
        char
        if char.isprintable() and char not in "\\'"
        else "".join(f"\\{byte:03o}" for byte in char.encode())
        for char in word
    )
    return f"$'{''.join(escaped)}'"
