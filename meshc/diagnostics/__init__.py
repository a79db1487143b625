"""Compiler diagnostics, and their text and JSON renderers."""

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.diagnostics.json import render_json
from meshc.diagnostics.text import render

__all__ = ["Diagnostic", "Label", "render", "render_json"]
