"""Name allocation: one namespace of globals per module, and one of locals per function.

Every binding gets a unique name within its Python function, which preserves Mesh's block scoping: a
`let x` that shadows another `x` becomes `x_2`. Locals never shadow the module's globals.
"""

import builtins
import keyword
from collections.abc import Iterable

_KEYWORDS = frozenset(keyword.kwlist)

# `me` is the current process. `mesh` and `__mesh__` are used by generated modules.
RESERVED = _KEYWORDS | frozenset(dir(builtins)) | {"me", "mesh", "__mesh__"}

CLONE_PREFIX = "__clone_"
"""The start of the name of a clone (`meshc.optimize.cloning`). `mangle` never returns it."""


def mangle(name: str) -> str:
    """Convert a Mesh identifier to a Python identifier.

    Python keywords, built-ins and other reserved names get a trailing underscore.
    """
    if name in RESERVED:
        return name + "_"
    if name.startswith("__"):
        # Python mangles names with two leading underscores in classes, and the compiler uses them
        # too.
        return "u" + name
    # The name of a method or client function has a dot after its type or service.
    return _identifier(name.replace(".", "_"))


def slot_name(field: str) -> str:
    """Return the attribute name for a struct field.

    The result is never a keyword, a class-private name or a `mesh_` class attribute. Distinct
    fields get distinct names.
    """
    plain = field.rstrip("_")
    if plain in _KEYWORDS or plain.startswith("mesh_"):
        return field + "_"
    if field.lstrip("u").startswith("__"):
        return "u" + field
    return _identifier(field)


def _identifier(name: str) -> str:
    if name.isidentifier():
        return name
    return "".join(c if ("_" + c).isidentifier() else f"_{ord(c):x}_" for c in name)


class Globals:
    """The global names and imports of one generated module.

    `counts` holds the last numeric suffix used for each base name, where the next search starts.
    `local_names` holds the locals of all functions so far, which a later global must avoid.
    """

    def __init__(self) -> None:
        self.used: set[str] = set()
        self.local_names: set[str] = set()
        self.counts: dict[str, int] = {}
        self.imports: dict[tuple[str, str], str] = {}
        self.reserved: set[tuple[str, str]] = set()

    def claim(self, base_name: str) -> str:
        """Allocate a new global name, adding a numeric suffix to `base_name` if necessary."""
        n = self.counts.get(base_name, 1)
        name = base_name if n == 1 else f"{base_name}_{n}"
        while name in self.used or name in self.local_names:
            n += 1
            name = f"{base_name}_{n}"
        self.counts[base_name] = n
        self.used.add(name)
        return name

    def import_name(self, module: str, name: str, base_name: str | None = None) -> str:
        """Import `name` from a Python module and return its global name."""
        key = (module, name)
        if key not in self.imports:
            self.imports[key] = name if key in self.reserved else self.claim(base_name or name)
        return self.imports[key]

    def reserve(self, module: str, names: Iterable[str]) -> None:
        """Reserve global names for imports from a Python module."""
        self.used.update(names)
        self.reserved.update((module, name) for name in names)


class Locals:
    """The local names of one Python function. `parent` belongs to the enclosing function."""

    def __init__(self, module: Globals, parent: Locals | None) -> None:
        self.module = module
        self.parent = parent
        self.used: set[str] = set()
        self.counts: dict[str, int] = {}

    def is_taken(self, name: str) -> bool:
        """Return whether a name is in use in this function, an enclosing function or the module."""
        at: Locals | None = self
        while at is not None:
            if name in at.used:
                return True
            at = at.parent
        return name in self.module.used

    def claim(self, base_name: str) -> str:
        """Allocate a new local name for a Mesh name."""
        base_name = mangle(base_name)
        if base_name == "_":
            base_name = "_ignored"
        n = self.counts.get(base_name, 1)
        name = base_name if n == 1 else f"{base_name}_{n}"
        while self.is_taken(name):
            n += 1
            name = f"{base_name}_{n}"
        self.counts[base_name] = n
        self.used.add(name)
        self.module.local_names.add(name)
        return name
