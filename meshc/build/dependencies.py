"""Dependency tracking: records the facts about a program that a compiler pass reads.

A pass sees other modules and whole-program facts only through views. A view records each attribute,
dict entry and set membership that the pass reads, together with the fingerprint of the value. The
pass's result stays valid while all these fingerprints are unchanged. The record is a *verifying
trace* (A. Mokhov, N. Mitchell and S. Peyton Jones, "Build Systems à la Carte", ICFP 2018).
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Set
from types import FunctionType, MethodType
from typing import Any, TypeVar, cast

from meshc.build.fingerprints import Fingerprint, Uncacheable, fingerprint
from meshc.syntax import tree
from meshc.types.environment.declarations import Interface

T = TypeVar("T")

Path = tuple[Any, ...]
"""The location of a fact: the name of a root, followed by steps.

A step is an attribute name, `("get", key)`, `("has", key)` or `("len", None)`.
"""

Trace = dict[Path, object]
"""The facts that a pass has read. The value is the fact's digest, or the fact if it is a scalar."""

Address = tuple[Path, int]
"""The location of an object: a fact, and a position in the objects of its fingerprint."""

_OPEN = "open"
"""The digest of a fact that cannot be compared between builds."""


class Omitted:
    """The placeholder for a part that a module's summary does not contain."""

    __slots__ = ()


class Facts:
    """The facts about one build of a program.

    Attributes:
        roots: The values at which paths start, by name. A value must not change once it is read.
        addresses: The address of every object in the facts read so far, keyed by its `id`.
    """

    def __init__(self) -> None:
        self.roots: dict[Hashable, object] = {}
        self.addresses: dict[int, Address] = {}
        self._digests: Trace = {}
        self._fingerprints: dict[Path, Fingerprint] = {}
        self._nodes: dict[tree.Node, Fingerprint] = {}

    def value(self, path: Path) -> Any:
        """Return the fact at `path`, or None if its root or a dict entry is missing."""
        value: Any = self.roots.get(path[0])
        for step in path[1:]:
            if value is None or value.__class__ is Omitted:
                break
            if step.__class__ is str:
                value = getattr(value, step)
            elif step[0] == "get":
                value = value.get(step[1])
            else:
                value = step[1] in value if step[0] == "has" else len(value)
        return value

    def digest(self, path: Path) -> object:
        """Return the entry of the fact at `path` in a trace."""
        if path not in self._digests:
            value = self.value(path)
            if value is not None and not isinstance(value, int):
                structure = fingerprint(value, self._nodes)
                self._fingerprints[path] = structure
                for position, part in enumerate(structure.objects):
                    self.addresses.setdefault(id(part), (path, position))
                value = structure.digest or _OPEN
            self._digests[path] = value
        return self._digests[path]

    def object_at(self, address: Address) -> object:
        """Return the object at an address."""
        path, position = address
        self.digest(path)
        return self._fingerprints[path].objects[position]

    def holds(self, trace: Trace) -> bool:
        """Return whether every fact of a trace from an earlier build is unchanged."""
        if trace.items() <= self._digests.items():
            return True
        return all(self.digest(path) == digest for path, digest in trace.items())

    def require_unchanged(self, paths: Iterable[Path]) -> None:
        """Raise Uncacheable if a pass has modified the fact at one of `paths` after reading it."""
        for path in paths:
            before = self._fingerprints.get(path)
            if before is None or before.digest is None:
                continue
            if fingerprint(self.value(path), self._nodes).digest != before.digest:
                raise Uncacheable(f"another module has modified {path}")


def is_comparable(trace: Trace) -> bool:
    """Return whether a later build can verify a trace."""
    return _OPEN not in trace.values()


class Recorder:
    """The trace of one pass over one module, and the views that add to it.

    Args:
        facts: The facts about the program.
        keys: The key under which the facts list each AST node of the module.
    """

    def __init__(self, facts: Facts, keys: Mapping[tree.Node, Hashable] | None = None) -> None:
        self.trace: Trace = {}
        self._facts = facts
        self._keys = keys or {}

    def record(self, path: Path) -> None:
        """Record a dependency on the whole fact at `path`."""
        self.trace[path] = self._facts.digest(path)

    def view(self, root: Hashable, cls: type[T], **unrecorded: object) -> T:
        """Return a view of a root of class `cls`. `unrecorded` overrides some attributes."""
        view = _ObjectView(self, (root,), self._facts.roots[root])
        vars(view).update(unrecorded)
        return cast("T", view)

    def key(self, key: object) -> object:
        """Return the key under which the facts list `key`, which may be an AST node."""
        # A node without a key is in no set of facts.
        return self._keys.get(key) if isinstance(key, tree.Node) else key

    def require_iterable(self, keys: Iterable[object]) -> None:
        """Raise Uncacheable if `keys` represent nodes of the module, which a pass cannot use."""
        if self._keys and not frozenset(self._keys.values()).isdisjoint(keys):
            raise Uncacheable("a pass iterates over facts about AST nodes")


class LazyMapping(Mapping[str, T]):
    """A mapping with fixed keys that calls `create` on the first access to each value."""

    def __init__(self, keys: Iterable[str], create: Callable[[str], T]) -> None:
        self._values: dict[str, T | None] = dict.fromkeys(keys)
        self._create = create

    def __getitem__(self, key: str) -> T:
        value = self._values[key]
        if value is None:
            value = self._values[key] = self._create(key)
        return value

    def __contains__(self, key: object) -> bool:
        return key in self._values

    def __iter__(self) -> Iterator[str]:
        return iter(self._values)

    def __len__(self) -> int:
        return len(self._values)


class _View:
    __slots__ = ("_path", "_recorder", "_target")

    def __init__(self, recorder: Recorder, path: Path, target: Any) -> None:
        self._recorder = recorder
        self._path = path
        self._target = target


class _ObjectView(_View):
    """A view of an object. Its methods and properties run on the view, so their reads count."""

    def __getattr__(self, name: str) -> object:
        member = getattr(type(self._target), name, None)
        if isinstance(member, FunctionType):
            return MethodType(member, self)
        if isinstance(member, property):
            return member.__get__(self)
        value, path = getattr(self._target, name), (*self._path, name)
        if isinstance(value, dict):
            value = _MappingView(self._recorder, path, value)
        elif isinstance(value, set):
            value = _SetView(self._recorder, path, value)
        elif isinstance(value, Interface):
            value = _ObjectView(self._recorder, path, value)
        elif isinstance(value, Omitted):
            raise Uncacheable(f"a pass reads the table `{name}` of another module")
        else:
            self._recorder.record(path)
        setattr(self, name, value)
        return value


class _CollectionView(_View):
    __slots__ = ()

    def __contains__(self, key: object) -> bool:
        key = self._recorder.key(key)
        self._recorder.record((*self._path, ("has", key)))
        return key in self._target

    def __len__(self) -> int:
        self._recorder.record((*self._path, ("len", None)))
        return len(self._target)

    def __iter__(self) -> Iterator[Any]:
        yield from self._read_all()

    def _read_all(self) -> Any:
        self._recorder.require_iterable(self._target)
        self._recorder.record(self._path)
        return self._target


class _SetView(_CollectionView, Set[Any]):
    __slots__ = ()

    @classmethod
    def _from_iterable(cls, items: Iterable[T]) -> set[T]:
        return set(items)


class _MappingView(_CollectionView, Mapping[Any, Any]):
    __slots__ = ()

    def __getitem__(self, key: object) -> Any:
        key = self._recorder.key(key)
        self._recorder.record((*self._path, ("get", key)))
        return self._target[key]

    def values(self) -> Any:
        return self._read_all().values()

    def items(self) -> Any:
        return self._read_all().items()
