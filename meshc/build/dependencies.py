"""Dependency tracking: records the facts about a program that a compiler pass reads.

A pass sees other modules and whole-program facts only through views. A view records each attribute,
dict entry and set membership that the pass reads, together with the fingerprint of the value. The
pass's result stays valid while all these fingerprints are unchanged. The record is a *verifying
trace* (A. Mokhov, N. Mitchell and S. Peyton Jones, "Build Systems à la Carte", ICFP 2018).
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Set
from types import FunctionType, MethodType
from typing import Any, cast

from meshc.build.fingerprints import Fingerprint, Uncacheable, fingerprint
from meshc.syntax import tree
from meshc.types.environment.declarations import Interface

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

_MISSING = "missing"
"""The digest of a fact whose root does not exist."""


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
        """Return the fact at `path`, or None if a dict entry is missing."""
        value: Any = self.roots[path[0]]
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
            if path[0] not in self.roots:
                # An old trace can name a module that this build has not checked yet.
                return _MISSING
            value = self.value(path)
            if value is not None and not isinstance(value, int):
                structure = fingerprint(value, self._nodes)
                self._fingerprints[path] = structure
                for position, part in enumerate(structure.objects):
                    self.addresses.setdefault(id(part), (path, position))
                value = structure.digest or _OPEN
            self._digests[path] = value
        return self._digests[path]

    def addresses_in(self, paths: Iterable[Path]) -> dict[int, Address]:
        """Return the address of every object in some facts that have been read, by its `id`."""
        return {
            id(part): (path, position)
            for path in paths
            if path in self._fingerprints
            for position, part in enumerate(self._fingerprints[path].objects)
        }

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


Names = dict[str, None]
"""The names of some modules, in order."""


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

    def view[T](self, root: Hashable, cls: type[T], **unrecorded: object) -> T:
        """Return a view of a root of class `cls`. `unrecorded` overrides some attributes."""
        view = _ObjectView(self, (root,), self._facts.roots[root])
        vars(view).update(unrecorded)
        return cast("T", view)

    def table(self, path: Path, copy: dict[Any, Any]) -> Mapping[Any, Any]:
        """Return a view of a copy of the dict at `path`, to which the pass can add entries."""
        return _TableView(self, path, copy)

    def modules[T](self, path: Path, create: Callable[[str], T]) -> Mapping[str, T]:
        """Return a mapping whose keys are the names in the `Names` at `path`.

        The mapping calls `create` on the first access to each value.
        """
        return _LazyView(self, path, self._facts.value(path), create)

    def key(self, key: object) -> object:
        """Return the key under which the facts list `key`, which may be an AST node."""
        # A node without a key is in no set of facts.
        return self._keys.get(key) if isinstance(key, tree.Node) else key

    def require_iterable(self, keys: Iterable[object]) -> None:
        """Raise Uncacheable if `keys` represent nodes of the module, which a pass cannot use."""
        if self._keys and not frozenset(self._keys.values()).isdisjoint(keys):
            raise Uncacheable("a pass iterates over facts about AST nodes")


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
        elif isinstance(value, set | frozenset):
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
    def _from_iterable[T](cls, items: Iterable[T]) -> set[T]:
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


class _TableView(_MappingView):
    """A view of an index that the pass extends. Only a lookup is a dependency, not an addition."""

    __slots__ = ()

    def __setitem__(self, key: object, value: object) -> None:
        self._target[key] = value

    def setdefault(self, key: object, value: object) -> Any:
        return self._target.setdefault(key, value)


class _LazyView(_CollectionView, Mapping[str, Any]):
    __slots__ = ("_create", "_values")

    def __init__(
        self, recorder: Recorder, path: Path, names: Names, create: Callable[[str], object]
    ) -> None:
        super().__init__(recorder, path, names)
        self._create = create
        self._values: dict[str, object] = {}

    def __getitem__(self, name: str) -> Any:
        if name not in self._values:
            if name not in self:
                raise KeyError(name)
            self._values[name] = self._create(name)
        return self._values[name]
