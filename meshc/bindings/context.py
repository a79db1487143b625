"""A Python module while it is made, which stands for a Mesh module."""

from __future__ import annotations

from dataclasses import dataclass, field

from meshc.bindings.names import Key, public_names
from meshc.lower.core import ModuleContext
from meshc.lower.pyast.global_names import Key as OwnKey
from meshc.modules.naming import python_name


@dataclass
class BindingContext(ModuleContext):
    """All definitions are in other modules: those of the program, which take what they are given,
    and those that stand for them. `paths` are the latter, by the names of the Mesh modules."""

    paths: dict[str, str] = field(default_factory=dict)
    known: dict[str, dict[Key, str]] = field(default_factory=dict)

    def definition(self, module: str, key: OwnKey) -> str:
        """The name of a definition of the program."""
        name = self.exports(module).names[key]
        return self.names.import_name(python_name(module), name, f"mesh_{name}")

    def runtime(self, module: str, name: str) -> str:
        """The name of something in the runtime."""
        return self.names.import_name(module, name)

    def public(self, module: str, key: Key) -> str:
        """What Python code calls a definition, for type hints."""
        if module not in self.known:
            self.known[module] = public_names(self.effects.modules[module])
        name = self.known[module][key]
        return (
            name if module == self.typed.name else self.names.import_name(self.paths[module], name)
        )
