"""Errors for the definitions that an import cycle hides (E0054)."""

from collections.abc import Sequence

from meshc.modules.import_cycles import hidden_name_error
from meshc.source import Span
from meshc.types.constraints.solver import Context


def report_hidden(cx: Context, path: Sequence[str], span: Span) -> bool:
    """Report an unknown name if another module of this one's import cycle defines it.

    Return whether that is the case. `path` is the name with its qualifiers.
    """
    if not cx.scope.cycle:
        return False
    name, *members = path
    modules = cx.scope.hidden.get(name, ())
    if members and (module := cx.scope.module_of(name, members[0])):
        name = members[0]
        modules = (module,) if module in cx.scope.hidden.get(name, ()) else ()
    if modules:
        report_invisible(cx, name, modules[0], span)
    return bool(modules)


def report_invisible(cx: Context, name: str, module: str, span: Span, advice: str = "") -> None:
    """Report a use of `name`, which `module` defines. `advice` replaces the usual help."""
    error = hidden_name_error(cx.source, span, name, module)
    helps = [advice] if advice else error.helps
    cx.error(error.code, error.message, span, label=error.label, notes=error.notes, helps=helps)
