"""The diagnostic for an ambiguous name (E0071), which lifting and the type checker share."""

from __future__ import annotations

from collections.abc import Sequence

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.source import Source, Span


def ambiguous_name(
    source: Source, span: Span, name: str, meanings: Sequence[str], advice: str
) -> Diagnostic:
    """Return E0071 for a use of `name`. `meanings` are the full names that it could refer to."""
    label = "this could be " + " or ".join(f"`{meaning}`" for meaning in meanings)
    return Diagnostic("E0071", f"`{name}` is ambiguous", source, span, label, helps=[advice])


def alias_advice(module: str) -> str:
    """Return the advice to import `module` under another name."""
    alias = "".join(part[:1].upper() + part[1:] for part in module.split(".")[-2:])
    return f"`import {module} as {alias if '.' in module else f'Other{alias}'}`"
