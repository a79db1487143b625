"""Module layout: splits a generated program into modules that reuse each other's names.

A generated program has unique names, and defines each before it uses it. Comment lines mark where a
module ends. Splitting and renaming must not change the output, except for the names that it shows.
Each choice depends only on the seed and on a name, so a layout survives the removal of other code.
"""

import re
from collections.abc import Sequence
from random import Random
from typing import NamedTuple

BOUNDARY = "# end of module\n"

_MODULES = ["Web", "Web.Auth", "Web.User", "Auth", "Api.User"]
_NAMES = {
    "fn": ["auth", "auth", "user", "user", "make", "web"],
    "type": ["Item", "Item", "Item", "Order"],
    "variant": ["Open", "Closed", "Pending"],
    "interface": ["Label"],
    "service": ["Store"],
}
_BUILT_IN_TYPES = [
    *("Result", "Option", "Never", "List", "Map", "Set", "Pid", "Tuple", "Json", "Int", "Float"),
    *("String", "Bool", "Range", "Ordering", "Atom", "Iter", "Any", "Ptr", "Request", "Bytes"),
]
_BUILT_IN_NAMES = {
    "type": _BUILT_IN_TYPES,
    "variant": ["Some", "None", "Ok", "Err", "Less", "Timeout"],
    "interface": ["Eq", "Ord", "Display", "Add", "Hash", "Iterable", "Default"],
}
_DEFINITION = re.compile(
    r"^(?:@python.*\) )?(?:pub )?(fn|actor|struct|type|interface|service) (\w+)"
    r"|^  (V\d+)\b(?!.*->)",
    re.MULTILINE,
)
_WORD = re.compile(r"\w+")
_MANIFEST = '[package]\nname = "{}"\nversion = "0.1.0"\n'


class Project(NamedTuple):
    """The files of a program by relative path.

    Attributes:
        names: The new name of each definition.
        is_valid: Whether the language certainly allows the layout.
    """

    files: dict[str, str]
    names: dict[str, str]
    is_valid: bool

    def rename(self, output: str, actual: str) -> str:
        """Translate the output of the original program to that of this project.

        A string that the program computes can equal a name by chance. A word is therefore kept if
        `actual`, the output of this project, has it at the same position.
        """
        words = iter(_WORD.findall(actual))

        def translate(word: re.Match[str]) -> str:
            return word[0] if next(words, None) == word[0] else self.names.get(word[0], word[0])

        return _WORD.sub(translate, output)


class _Definition(NamedTuple):
    kind: str
    module: int


def split(source: str, seed: int) -> Project:
    """Return the project for a source with `BOUNDARY` lines. The last module is the entry."""
    return _Layout(source.split(BOUNDARY), seed).project()


class _Layout:
    def __init__(self, texts: Sequence[str], seed: int) -> None:
        self._texts = texts
        self._seed = seed
        self._is_valid = True
        self._definitions: dict[str, _Definition] = {}
        for module, text in enumerate(texts):
            for kind, name, variant in _DEFINITION.findall(text):
                kind = {"struct": "type", "": "variant"}.get(kind, kind)
                self._definitions.setdefault(name or variant, _Definition(kind, module))
        self._definitions.pop("main", None)
        self._mentions = [
            [name for name in dict.fromkeys(_WORD.findall(text)) if name in self._definitions]
            for text in texts
        ]
        # Each module imports its predecessor, so that it sees all earlier impls.
        self._imports = [
            sorted({module - 1, *(self._definitions[name].module for name in names)} - {-1, module})
            for module, names in enumerate(self._mentions)
        ]
        self._names: dict[str, str] = {}

    def _random(self, *key: object) -> Random:
        return Random(repr((self._seed, *key)))

    def _risks(self, probability: float, *key: object) -> bool:
        """Decide whether to make a choice that the compiler may reject."""
        is_taken = self._random("risk", *key).random() < probability
        self._is_valid &= not is_taken
        return is_taken

    def project(self) -> Project:
        count = len(self._texts) - 1
        modules = [*self._random().sample(_MODULES, count), "Main"]
        packaged = 2 if count > 1 and self._random("package").random() < 0.3 else 0
        if packaged and count > 2 and not any(0 in imports for imports in self._imports[2:]):
            # Only the package imports its first module, so the project may reuse the name.
            modules[0] = modules[2]
        for name in self._definitions:
            self._names[name] = self._new_name(name)
        files = {}
        for module, name in enumerate(modules):
            path = "vendor/" * (module < packaged) + name.lower().replace(".", "/")
            files[f"{path}.mpl"] = self._module_text(module, modules)
        if packaged:
            dependency = '[dependencies]\nvendor = { path = "vendor" }\n'
            files["mesh.toml"] = _MANIFEST.format("app") + dependency
            files["vendor/mesh.toml"] = _MANIFEST.format("vendor")
        return Project(files, self._names, self._is_valid)

    def _is_qualified(self, name: str, module: int) -> bool:
        kind, home = self._definitions[name]
        if home == module or kind not in ("fn", "type"):
            return False
        is_literal = f"{name} {{" in self._texts[module]
        return not is_literal and self._random(name, module).random() < 0.8

    def _hides(self, name: str, other: str) -> bool:
        """Return whether a module uses `name` without a qualifier where `other` is in scope."""
        kind, home = self._definitions[other]
        for module, names in enumerate(self._mentions):
            if name not in names or self._is_qualified(name, module):
                continue
            if home == module or (other in names and not self._is_qualified(other, module)):
                return True
            is_imported = self._definitions[name].module != module
            if is_imported and kind not in ("fn", "actor") and home in self._imports[module]:
                return True
        return False

    def _new_name(self, name: str) -> str:
        kind, home = self._definitions[name]
        pool = _NAMES["fn" if kind == "actor" else kind]
        candidates = self._random(name).sample(pool, len(pool))
        if kind in _BUILT_IN_NAMES and self._risks(0.08, name):
            mentioned = set(_WORD.findall("".join(self._texts)))
            built_in = self._random(name).choice(_BUILT_IN_NAMES[kind])
            candidates[:0] = [built_in] * (built_in not in mentioned)
        for candidate in candidates:
            others = [other for other, new in self._names.items() if new == candidate]
            if any(self._definitions[other].module == home for other in others):
                continue
            is_hidden = any(self._hides(name, o) or self._hides(o, name) for o in others)
            # The expected type may tell two variants apart.
            if not is_hidden or (kind == "variant" and self._risks(0.3, name, candidate)):
                self._is_valid &= not (others and kind == "interface")
                return candidate
        return name

    def _module_text(self, module: int, modules: Sequence[str]) -> str:
        lines, qualifiers = [], {}
        for imported in self._imports[module]:
            path = modules[imported]
            qualifier, alias = path.rpartition(".")[2], ""
            if qualifier in qualifiers.values():
                self._is_valid = False
                if self._random("alias", module).random() < 0.6:
                    qualifier = path.replace(".", "") + "Module"
                    alias = f" as {qualifier}"
            qualifiers[imported] = qualifier
            lines.append(f"import {path}{alias}\n")
            listed = [
                self._names[name]
                for name in self._mentions[module]
                if self._definitions[name] in [(k, imported) for k in ("fn", "actor", "service")]
                and not self._is_qualified(name, module)
            ]
            lines += [f"from {path} import {', '.join(listed)}\n"] * bool(listed)

        def rename(word: re.Match[str]) -> str:
            name = word[0]
            if name in self._definitions and self._is_qualified(name, module):
                return f"{qualifiers[self._definitions[name].module]}.{self._names[name]}"
            return self._names.get(name, name)

        def export(head: re.Match[str]) -> str:
            is_shared = any(head[2] in names for names in self._mentions[module + 1 :])
            return f"{head[1] or ''}{'pub ' * is_shared}fn {head[2]}"

        text = re.sub(r"(?m)^(@python.*\) )?fn (\w+)", export, self._texts[module])
        return "".join([*lines, _WORD.sub(rename, text)])
