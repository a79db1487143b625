"""The list of mutations."""

import tomllib
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).parents[2]
AREAS = Path("tests/mutations/areas")
"""The directory of the list, relative to a checkout."""

_KEYS = ("file", "old", "new", "test")


class InvalidMutation(Exception):
    """An entry of the list is malformed, or no longer matches the code."""


@dataclass(frozen=True)
class Mutation:
    """An edit that replaces `old` with `new` in `file`, and must make `test` fail.

    `name` states the consequence of the edit. `test` is a pytest node id.
    """

    area: str
    name: str
    file: str
    old: str
    new: str
    test: str

    def __str__(self) -> str:
        return f"{self.area}/{self.name}"

    def mutated_source(self, root: Path) -> str:
        """Return the edited text of the file in the checkout `root`.

        Raises `InvalidMutation` unless the file is in `root` and contains `old` exactly once.
        """
        path = (root / self.file).resolve()
        if not (path.is_file() and path.is_relative_to(root.resolve())):
            raise InvalidMutation(f"the checkout has no file {self.file}")
        source = path.read_text(encoding="utf-8")
        count = source.count(self.old)
        if count != 1:
            raise InvalidMutation(f"{self.file} contains {self.old!r} {count} times, not once")
        return source.replace(self.old, self.new)


def load(root: Path) -> list[Mutation]:
    """Return the mutations that the checkout `root` lists. Raises `InvalidMutation`."""
    mutations = []
    for path in sorted((root / AREAS).glob("*.toml")):
        try:
            entries = tomllib.loads(path.read_text(encoding="utf-8"))
        except tomllib.TOMLDecodeError as error:
            raise InvalidMutation(f"{path}: {error}") from None
        for name, entry in entries.items():
            if not _is_entry(entry):
                raise InvalidMutation(f"{path}: [{name}] must have the strings {', '.join(_KEYS)}")
            mutations.append(Mutation(path.stem, name, **entry))
    return mutations


def _is_entry(value: object) -> bool:
    return (
        isinstance(value, dict)
        and value.keys() == set(_KEYS)
        and all(isinstance(text, str) for text in value.values())
    )
