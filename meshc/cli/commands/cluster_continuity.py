"""`meshc cluster continuity` and `diagnostics`: what a running node says of clustered work."""

from __future__ import annotations

from typing import Any

from meshrt.node.admin_client import AdminRequestError, ask_about
from meshrt.node.wire.peer_log import printable

LIMIT = 100
"""How many entries are shown unless somebody asks for more."""


def ask(subject: str, key: str, limit: int, target: str, cookie: str, timeout: float) -> Any:
    """The answer to a question about clustered work, as `--json` prints it. Raises
    `AdminRequestError`."""
    found = ask_about(subject, key, limit, target, cookie, timeout)
    if key and found["record"] is None:
        raise AdminRequestError(f"{target} has no record of {key}")
    return {"target": target, **found}


def as_text(found: dict[str, Any]) -> str:
    """The answer as people read it."""
    if "record" in found:
        lines = [f"{name}: {_text(value)}" for name, value in found["record"].items()]
        return _joined([f"target: {found['target']}", *lines])
    kind = "records" if "records" in found else "entries"
    lines = [f"{name}: {_text(value)}" for name, value in found.items() if name != kind]
    for entry in found[kind]:
        metadata = entry.get("metadata", [])
        words = [f"{name}={_text(value)}" for name, value in entry.items() if name != "metadata"]
        lines.append(f"- {' '.join(words)}")
        lines += [f"    {pair['key']}: {pair['value']}" for pair in metadata]
    if not found[kind]:
        lines.append(f"{kind}: (none)")
    return _joined(lines)


def _text(value: Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _joined(lines: list[str]) -> str:
    # Keys are any text: none of it is for the terminal to obey, or begins a line.
    return "".join(f"{printable(line)}\n" for line in lines)
