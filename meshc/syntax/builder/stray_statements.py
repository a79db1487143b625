"""Detection of unsupported syntax that happens to parse as a sequence of statements.

Statement separators are optional, so the grammar alone does not reject these forms.
"""

from __future__ import annotations

from collections.abc import Sequence

from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.tree import Call, Import, Name, Statement


def check_stray_words(text: str, statements: Sequence[Statement], problems: SyntaxErrors) -> None:
    """Report `from A import f as g` and `clustered(work) fn …`.

    The first would parse as an import and two names. The second is the obsolete form of `@cluster`.
    """
    for at, statement in enumerate(statements):
        following = statements[at + 1] if at + 1 < len(statements) else None
        adjacent = following is not None and not any(
            separator in text[statement.span.end : following.span.start] for separator in "\n\r;"
        )
        if isinstance(statement, Import):
            if adjacent and isinstance(following, Name) and following.name == "as":
                module = ".".join(statement.path)
                message = "expected a module name after `as`"
                advice = f"write `import {module} as Name`"
                if statement.names is not None:
                    message = "an imported name cannot be renamed"
                    advice += ", and qualify the name with `Name.`"
                problems.report(
                    message,
                    following.span.start,
                    following.span.end,
                    label="`as` renames a module",
                    help=advice,
                )
            continue
        callee = statement.callee if isinstance(statement, Call) else statement
        if isinstance(callee, Name) and callee.name == "clustered":
            if callee is statement and not adjacent:
                continue
            problems.report(
                "the `clustered` declaration has been removed",
                callee.span.start,
                callee.span.end,
                help="write `@cluster pub fn …` or `@cluster(N) pub fn …`",
            )
