"""Derived facts about the modules that are checked before a module, and their views.

A check that iterated over these modules would depend on the existence of each one, and on all of
their impls. It makes the queries of `Interfaces` instead, and depends only on the answers.

The queries return an index of the visible traits and impls, or the modules that have a view, a
workflow or a clustered route. Each lookup in the index is a fact, such as the impls of `Display`
for `Point`, and so is the absence of an impl. A few checks read all visible impls of one trait:
generic arithmetic, conversions, and some method calls on a receiver of unknown type. Lowering looks
impls up in `Effects.implemented`.
"""

from collections.abc import Iterable, Mapping
from dataclasses import fields
from functools import cached_property
from typing import Any

from meshc.build.dependencies import Names, Recorder
from meshc.types.environment.declarations import Interface
from meshc.types.environment.global_env import Interfaces, reachable_from
from meshc.types.environment.traits import Traits
from meshc.types.typed import TypedModule


class EarlierModules:
    """The root `("earlier", name)`. Each fact is computed when it is first read.

    Args:
        module: An interface that has the name and the imports of the module.
        earlier: The interfaces in the summaries of the modules before it.
    """

    def __init__(self, module: Interface, earlier: Mapping[str, Interface]) -> None:
        self.module = module
        self.interfaces = Interfaces(earlier)
        self.names: Names = dict.fromkeys(earlier)

    @cached_property
    def having(self) -> dict[str, list[str]]:
        """The names of the result of `Interfaces.having`, for each attribute."""
        return {
            field.name: [module.name for module in self.interfaces.having(field.name)]
            for field in fields(Interface)
        }

    @cached_property
    def imported_traits(self) -> Traits:
        """The traits and impls of the modules that the module imports, even indirectly."""
        return self.interfaces.traits(reachable_from(self.module, self.interfaces.by_name)[:-1])


class RecordedInterfaces(Interfaces):
    """The interfaces before the module `name`, which record each read with `recorder`."""

    def __init__(self, name: str, earlier: EarlierModules, recorder: Recorder) -> None:
        self._root = "earlier", name
        self._earlier = earlier
        self._recorder = recorder
        super().__init__(recorder.modules((self._root, "names"), self._interface))

    def _interface(self, name: str) -> Interface:
        return self._recorder.view(("summary", name), TypedModule).interface

    def having(self, attribute: str) -> list[Interface]:
        self._recorder.record((self._root, "having", ("get", attribute)))
        return [self.by_name[name] for name in self._earlier.having[attribute]]

    def traits(self, names: Iterable[str]) -> Traits:
        """Return an index that records each lookup. `names` are all imported modules."""
        views: dict[str, Any] = {
            index: self._recorder.table((self._root, "imported_traits", index), table)
            for index, table in vars(self._earlier.interfaces.traits(names)).items()
        }
        return Traits(**views)
