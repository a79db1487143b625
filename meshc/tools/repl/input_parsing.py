"""Parsing of REPL inputs: completeness checks and splitting into statements."""

from meshc.diagnostics.diagnostic import Diagnostic, SyntaxCause
from meshc.modules.blocks import body_of, without_blocks
from meshc.modules.nested_definitions import reject_nested_definitions
from meshc.source import Source
from meshc.syntax import parse, tree
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.layout import NO_NL_BEFORE
from meshc.syntax.lexer import scan
from meshc.types.declarations.declarations import continues

DISPLAY_PATH = "<repl>"
"""The file name that diagnostics show for all inputs."""

NAMED = (
    *(tree.FunctionDef, tree.StructDef, tree.SumDef, tree.AliasDef, tree.InterfaceDef),
    *(tree.ActorDef, tree.ServiceDef, tree.SupervisorDef),
)
DEFINITIONS = (*NAMED, tree.ImplDef, tree.ModuleDef)

# The errors that a later line can fix, wherever they are.
_OPEN = (SyntaxCause.UNCLOSED_BRACKET, SyntaxCause.UNTERMINATED_TOKEN)


def is_complete(text: str) -> bool:
    """Return whether an input is valid, or has an error that further lines cannot fix."""
    if text.lstrip().startswith(":"):
        return True
    _, errors = parse(Source(DISPLAY_PATH, text))
    if not errors:
        return True
    first = errors[0]
    at_end = first.span.start >= len(text.rstrip()) or not text[first.span.start :].strip()
    return not (at_end or first.cause in _OPEN)


def is_continuation(text: str, line: str) -> bool:
    """Return whether `line` continues the complete input `text`, which ends with a newline.

    A line such as `|> f()` continues an expression. Another clause continues a function, unless an
    empty line precedes it.
    """
    if text.lstrip().startswith(":") or line.lstrip().startswith(":"):
        return False
    before, errors = parse(Source(DISPLAY_PATH, text))
    if errors or not before.items:
        return False
    if scan(line, SyntaxErrors(Source(DISPLAY_PATH, line))).kinds[0] in NO_NL_BEFORE:
        return True
    if text.endswith("\n\n"):
        return False
    after = parse(Source(DISPLAY_PATH, text + line))[0].items[len(before.items) :]
    return bool(after) and is_next_clause(before.items[-1], after[0])


def is_next_clause(item: tree.Statement | None, following: tree.Statement) -> bool:
    """Return whether two statements are consecutive clauses of one function."""
    return (
        isinstance(item, tree.FunctionDef)
        and isinstance(following, tree.FunctionDef)
        and continues(item, following)
    )


def parts_of(source: Source) -> tuple[list[tuple[tree.Statement, ...]], list[Diagnostic]]:
    """Split an input into parts to run in order, and return them with any syntax errors.

    Consecutive definitions form one part. Every other statement is a separate part.
    """
    module, errors = parse(source)
    blocks = (body_of(item) for item in module.items if isinstance(item, tree.ModuleDef))
    misplaced = [
        error
        for body in (without_blocks(module), *blocks)
        for error in reject_nested_definitions(source, body, is_repaired=bool(errors))[1]
    ]
    parts: list[tuple[tree.Statement, ...]] = []
    for item in module.items:
        if isinstance(item, DEFINITIONS) and parts and isinstance(parts[-1][0], DEFINITIONS):
            parts[-1] = (*parts[-1], item)
        else:
            parts.append((item,))
    return parts, errors + misplaced
