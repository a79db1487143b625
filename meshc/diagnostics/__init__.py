"""Compiler diagnostics, and their text and JSON renderers."""

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.diagnostics.json import render_json
from meshc.diagnostics.limit import limited
from meshc.diagnostics.text import render

__all__ = ["Diagnostic", "Label", "limited", "render", "render_json"]
