"""JSON renderer for diagnostics, with one object per line."""

from typing import Any
lazy import json

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.diagnostics.text import clamp
from meshc.source import Source, Span
from meshrt.system.redaction import hide_url_credentials
from meshrt.system.terminal import escape_controls


def render_json(diagnostic: Diagnostic) -> str:
    """Render a diagnostic as one line of JSON, without a trailing newline.

    `start` and `end` are UTF-8 byte offsets, and `end` is exclusive. Lines and columns are 1-based,
    and columns count characters. The primary span comes first. A span in another file has a `file`
    member. `fix` is the first help line.
    """
    d = diagnostic
    spans = [_span(d.source, d.span, d.label)]
    for label in d.labels:
        source = label.source or d.source
        span = _span(source, label.span, label.text)
        if source is not d.source:
            span["file"] = source.path
        spans.append(span)
    line = json.dumps(
        {
            "code": d.code,
            "severity": d.severity,
            "message": hide_url_credentials(d.message),
            "file": d.source.path,
            "spans": spans,
            "fix": hide_url_credentials(d.helps[0]) if d.helps else None,
            "notes": [hide_url_credentials(note) for note in d.notes],
        },
        ensure_ascii=False,
        separators=(",", ":"),
    )
    return escape_controls(line)


def _span(source: Source, span: Span, label: str) -> dict[str, Any]:
    text = source.text
    start, end = clamp(span, text)
    line, column = source.position(start)
    end_line, end_column = source.position(end)
    first = _byte_length(text[:start])
    return {
        "start": first,
        "end": first + _byte_length(text[start:end]),
        "label": hide_url_credentials(label),
        "line": line,
        "column": column,
        "end_line": end_line,
        "end_column": end_column,
    }


def _byte_length(text: str) -> int:
    return len(text.encode("utf-8", "surrogatepass"))
