"""The lowering context of a Python module that wraps a Mesh module."""

from dataclasses import dataclass, field

from meshc.bindings.names import Key, public_names
from meshc.lower.core import ModuleContext
from meshc.lower.pyast.global_names import Key as OwnKey
from meshc.modules.naming import python_name


@dataclass
class BindingContext(ModuleContext):
    """The state of a wrapper module under construction.

    A wrapper imports definitions from the compiled modules, which do not validate arguments, and
    from other wrappers. `paths` maps each Mesh module name to the name of its wrapper module.
    `awaits` is true for a module of the `aio` subpackage. `error_types` has the module and the name
    of each type that needs an exception class.
    """

    paths: dict[str, str] = field(default_factory=dict)
    names_by_module: dict[str, dict[Key, str]] = field(default_factory=dict)
    awaits: bool = False
    error_types: set[tuple[str, str]] = field(default_factory=set)

    def definition(self, module: str, key: OwnKey) -> str:
        """Import a definition from a compiled module, and return its local name."""
        name = self.exports(module).names[key]
        return self.names.import_name(python_name(module), name, f"mesh_{name}")

    def public(self, module: str, key: Key) -> str:
        """Return the name of a definition's wrapper, and import it if it is in another module."""
        if module not in self.names_by_module:
            self.names_by_module[module] = public_names(self.effects.modules[module])
        name = self.names_by_module[module][key]
        return (
            name if module == self.typed.name else self.names.import_name(self.paths[module], name)
        )
