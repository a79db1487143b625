"""The formatter: how Mesh programs are laid out.

`formatted` gives the text that `meshc fmt` writes, `edits` the lines that change. Files:

* `document`, `printer`: texts with places where lines may end, and their way to a text;
* `comments`: which token a comment belongs to;
* `spacing`, `rules`, `lists`, `expressions`, `blocks`, `items`: the documents of the grammar's
  nodes;
* `checking`: that the program is the same;
* `file`: all of it in order.
"""

from __future__ import annotations

from meshc.tools.formatter.file import Edit, FormattingDefect, Style, edits, formatted

__all__ = ["Edit", "FormattingDefect", "Style", "edits", "formatted"]
