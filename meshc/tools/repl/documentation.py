"""`:doc` for names defined in the session or its project."""

import re

from meshc.syntax.token_kinds import DEFINITION_KEYWORDS
from meshc.tools.ide.doc_items import documented_items
from meshc.tools.repl.session import Session

# The name after `impl` is defined elsewhere.
_DEFINING = "|".join(word for word in ("fn", "def", *DEFINITION_KEYWORDS) if word != "impl")
_DEFINED = rf"\b(?:{_DEFINING})\s+%s\b".encode()


def documentation(session: Session, name: str) -> str:
    """Return the documentation of `name`, or "" if it is not found.

    `name` may be a definition in the session, a project module, or a definition in such a module,
    qualified or not. Raises CompilationFailed and ProjectError.
    """
    qualifier, dot, member = name.partition(".")
    imported = session.names.get(qualifier)
    if dot and imported is not None and not imported.name:
        name = f"{imported.module}.{member}"
    binding = session.names.get(name)
    if binding is not None and binding.module in session.modules:
        name = f"{binding.module}.{binding.name}".rstrip(".")
    elif binding is not None:
        return _page(f"{name}{' :: ' + binding.type if binding.type else ''}", binding.doc)
    definition = re.compile(_DEFINED % re.escape(name.rpartition(".")[2]).encode())
    modules = [
        module
        for module, file in session.modules.items()
        if _is_called(module, name) or definition.search(file.data)
    ]
    pages = []
    for module in session.typed_modules(modules) if modules else ():
        entries = list(documented_items(module))
        if _is_called(module.name, name):
            pages.append(_page(f"module {module.name}", module.tree.doc or ""))
            pages += [_page(e.header, e.doc.partition("\n")[0], "  ") for e in entries]
        pages += [
            _page(e.header, e.doc) for e in entries if _is_called(f"{module.name}.{e.name}", name)
        ]
    return "".join(pages)


def _is_called(full: str, name: str) -> bool:
    return full == name or full.endswith(f".{name}")


def _page(header: str, doc: str, indent: str = "") -> str:
    lines = [*header.splitlines(), *(f"  {line}" for line in doc.splitlines())]
    return "".join(f"{indent}{line}".rstrip() + "\n" for line in lines)
