"""`meshc doc`: the standard library reference in the terminal."""

from collections.abc import Iterable
from textwrap import indent, wrap

from meshc.cli.commands.explain import print_page
from meshc.diagnostics.suggest import suggest
from meshc.reporting.reporter import Reporter
from meshc.tools.library_index import (
    PRELUDE,
    SUMMARIES,
    declarations_for,
    documented_modules,
    mentioned_types,
    type_declaration,
)
from meshrt.library.determinism import determinism_of
from meshrt.library.functions import LibraryFunction
from meshrt.library.types import traits_of

MODULES = "modules"


def doc(name: str | None, *, no_color: bool = False) -> int:
    """Print the documentation of a library function, module or type, and return the exit status.

    If `name` is None or `modules`, list the modules. If it is only a part of function names, list
    those functions. The status is 1 if nothing matches.
    """
    if name is None or name == MODULES:
        return print_page(_listing())
    modules = documented_modules()
    functions = [function for members in modules.values() for function in members]
    if arities := [function for function in functions if _full_name(function) == name]:
        return print_page("\n".join(map(_page, arities)))
    if name in modules:
        return print_page(_module_page(name, modules[name]))
    if declaration := type_declaration(name):
        users = [function for function in functions if name in mentioned_types(function.heading)]
        return print_page("\n".join([declaration, "", *_traits(name), *_entries(users)]) + "\n")
    part = name.lower()
    if part not in map(str.lower, modules):
        similar = [function for function in functions if part in function.name.rpartition(".")[2]]
        if similar:
            return print_page("\n".join(_entries(similar)) + "\n")
    alternatives = " or ".join(f"`{other}`" for other in _suggestions(name, modules))
    hint = f"did you mean {alternatives}?" if alternatives else "`meshc doc` lists the modules"
    return Reporter(no_color=no_color).failure(f"the standard library has no `{name}`; {hint}")


def _full_name(function: LibraryFunction) -> str:
    """Return `Module.function`, without an arity suffix."""
    return function.name.partition("/")[0]


def _page(function: LibraryFunction) -> str:
    lines = [function.heading]
    for paragraph in function.paragraphs:
        lines += ["", *_wrap_text(paragraph, "  ")]
    if function.example:
        lines += ["", "  Example:", indent(function.example, "    ")]
    if function.suspends or function.parks:
        lines += ["", "  May block the calling process. Other processes continue to run."]
    if note := determinism_of(function.name).value:
        lines += ["", *_wrap_text(note, "  ")]
    return "\n".join(lines) + "\n"


def _module_page(name: str, functions: list[LibraryFunction]) -> str:
    lines = [f"{name}: {SUMMARIES[name]}", "", *_traits(name), *_entries(functions)]
    for declaration in declarations_for(functions).values():
        lines += ["", indent(declaration, "  ")]
    return "\n".join(lines) + "\n"


def _traits(name: str) -> list[str]:
    traits = traits_of(name)
    return [*_wrap_text(f"This type implements {', '.join(traits)}.", ""), ""] if traits else []


def _entries(functions: Iterable[LibraryFunction]) -> list[str]:
    lines = []
    for function in functions:
        lines += [f"  {function.heading}", *_wrap_text(function.summary, "      ")]
    return lines


def _listing() -> str:
    lines = ["Standard library modules. Try `meshc doc String` or `meshc doc String.split`.", ""]
    width = max(map(len, SUMMARIES)) + 2
    for name, summary in SUMMARIES.items():
        first, *more = _wrap_text(summary, "  " + " " * width)
        lines += [f"  {name:{width}}{first.lstrip()}", *more]
    return "\n".join(lines) + "\n"


def _wrap_text(text: str, margin: str) -> list[str]:
    return wrap(text, 80, initial_indent=margin, subsequent_indent=margin) or [margin]


def _suggestions(name: str, modules: dict[str, list[LibraryFunction]]) -> list[str]:
    """Return the modules or functions whose names are closest to `name`."""
    owner, dot, short = name.rpartition(".")
    if not dot:
        return _closest(name, [*modules, *map(_full_name, modules[PRELUDE])])
    owners = _closest(owner, modules)
    names = [_full_name(function) for module in owners for function in modules[module]]
    similar = _closest(short, [full.rpartition(".")[2] for full in names])
    return [full for full in dict.fromkeys(names) if full.rpartition(".")[2] in similar] or owners


def _closest(name: str, names: Iterable[str]) -> list[str]:
    """Return the closest of `names`, ignoring case. `HTTP` and `Http` are equally close."""
    folded = {other: other.lower() for other in names}
    best = name.lower()
    if best not in folded.values():
        best = suggest(best, list(dict.fromkeys(folded.values()))) or ""
    return [other for other, lower in folded.items() if lower == best]
