"""Replacement templates: `$1`, `$name`, `${1}`, `${name}`, and `$$` for a dollar sign."""

lazy from typing import Any

from meshrt.values.panic import Panic

__mesh_preemptible__ = True

_NAME = frozenset("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_")


def read_template(template: str, names: dict[str, int], groups: int) -> list[Any]:
    """Parse a template into literal strings and group numbers.

    A `$` that no name follows is a literal. Panics for a reference to an unknown group.
    """
    parts: list[Any] = []
    at = 0
    while True:
        dollar = template.find("$", at)
        if dollar < 0:
            parts.append(template[at:])
            return parts
        parts.append(template[at:dollar])
        at = dollar + 1
        if template.startswith("$", at):
            parts.append("$")
            at += 1
            continue
        name, at = _name(template, at)
        if name is None:
            parts.append("$")
        elif name.isdecimal() and len(name) < 10 and int(name) <= groups:
            parts.append(int(name))
        elif name in names:
            parts.append(names[name])
        else:
            raise Panic(
                f"Regex.replace: the pattern has no group `{name[:40]}`; write `\\${{1}}` before "
                "a letter, a digit or `_`, and `$$` for a dollar sign"
            )


def _name(template: str, at: int) -> tuple[str | None, int]:
    """Return the group name at `at`, or None, and the offset after it."""
    if template.startswith("{", at):
        end = template.find("}", at)
        return (None, at) if end < 0 else (template[at + 1 : end], end + 1)
    end = at
    while end < len(template) and template[end] in _NAME:
        end += 1
    return (template[at:end] or None), end
