"""Atoms: interned symbols, compared by identity.

As on the BEAM, an atom is never freed, so code that creates atoms from a peer's data must limit
their number.
"""

lazy from typing import Any


class Atom:
    """The symbol written `:name`. `Atom("ok") is Atom("ok")`."""

    __slots__ = ("name",)

    name: str
    _interned: dict[str, Atom] = {}  # noqa: RUF012 - the shared intern table

    def __new__(cls, name: str) -> Atom:
        atom = cls._interned.get(name)
        if atom is None:
            atom = object.__new__(cls)
            object.__setattr__(atom, "name", name)
            # Another thread may have created the atom since the lookup.
            atom = cls._interned.setdefault(name, atom)
        return atom

    @classmethod
    def find(cls, name: str) -> Atom | None:
        """Return the existing atom with this name, or None, without creating it."""
        return cls._interned.get(name)

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError("atoms are immutable")

    def __delattr__(self, name: str) -> None:
        raise AttributeError("atoms are immutable")

    def __lt__(self, other: Atom) -> bool:
        """Order atoms by name, for the derived order of a type that has an atom as a field."""
        return self.name < other.name

    def __repr__(self) -> str:
        return f":{self.name}"

    def __reduce__(self) -> tuple[Any, ...]:
        return (Atom, (self.name,))
