"""The types of a project's signals, for the commands that send a signal."""

from collections.abc import Sequence
from typing import NamedTuple

from meshc.types.terms.print import show_stored
from meshc.types.terms.term import TCon, free_variables
from meshc.types.typed import TypedModule


class SignalTypes(NamedTuple):
    """The printed types of a project's signals.

    Attributes:
        by_name: The types of each signal whose name is a literal.
        all: The types of all signals.
    """

    by_name: dict[str, set[str]]
    all: set[str]

    def select(self, name: str, requested: str | None) -> str:
        """Return the type of the signal `name`. `requested` is the option `--type`.

        Raises ValueError if the signal is unknown, or its type is ambiguous or not `requested`.
        """
        types = self.by_name.get(name)
        if requested is not None:
            if requested not in (allowed := types or self.all):
                listing = ", ".join(sorted(allowed)) or "(none)"
                raise ValueError(f"the signal cannot have the type {requested}, only: {listing}")
            return requested
        if not types:
            listing = ", ".join(sorted(self.by_name)) or "(none)"
            raise ValueError(
                f"the project has no signal `{name}`. Its signals are: {listing}. If it "
                "computes the name, pass --type"
            )
        if len(types) > 1:
            listing = ", ".join(sorted(types))
            raise ValueError(f"pass one of the signal's types with --type: {listing}")
        return min(types)


def signal_types_of(modules: Sequence[TypedModule]) -> SignalTypes:
    """Return the types of the signals that `modules` use."""
    by_name: dict[str, set[str]] = {}
    for module in modules:
        for signal in module.signals:
            by_name.setdefault(signal.text, set()).add(show_stored(signal.type))
    types = {
        show_stored(type_.args[0])
        for module in modules
        for type_ in module.types.values()
        if isinstance(type_, TCon) and type_.built_in == "Signal" and not free_variables([type_])
    }
    return SignalTypes(by_name, types)
