"""Module summaries and their serialization.

A *summary* is a typed module without function bodies and without the side tables that describe
them. Other modules are checked and lowered against a deserialized summary, even in a cold build, so
they cannot depend on anything that the cache does not hold.

The format is `pickle`, restricted to the compiler's own classes. An object that belongs to another
module is stored as its address, and a built-in object as its position or name. The loaded summary
therefore shares these objects, as the original did.

An *address* is a fact, and a position among the objects that are reachable from that fact. Spans
are objects too, so a label in another file moves with the code that it points at.
"""

import pickle
import sys
from collections.abc import Callable, Hashable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import fields, replace
from functools import cache
from importlib import import_module
from io import BytesIO
from typing import Any, NoReturn

from meshc.build.dependencies import Facts, Omitted, Recorder
from meshc.build.fingerprints import Uncacheable, built_in_objects, built_in_positions
from meshc.library_table import LIBRARY
from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.nesting_limit import ORIGINAL_LIMIT, recursion_limit
from meshc.types.environment.refs import Dictionary
from meshc.types.terms.term import GENERIC, TVar, prune
from meshc.types.typed import TypedModule
from meshrt.library.functions import LibraryFunction

# The packages whose classes a summary may contain.
_PACKAGES = tuple(
    f"meshc.{name}." for name in ("diagnostics", "effects", "modules", "source", "syntax", "types")
)


class OmittedBlock(tree.Block):
    """The placeholder for a block in a summary. Reading its statements raises Uncacheable."""

    __slots__ = ()

    def __init__(self, span: Span) -> None:
        self.span = span

    def __getattr__(self, name: str) -> NoReturn:
        raise Uncacheable("a pass reads the body of a function in another module")


def without_tables(typed: TypedModule) -> TypedModule:
    """Return a shallow copy of a module without the side tables that are keyed by AST nodes."""
    tables: dict[str, Any] = {
        field.name: Omitted()
        for field in fields(typed)
        if isinstance(value := getattr(typed, field.name), dict | set)
        and isinstance(next(iter(value), None), tree.Node | Dictionary)
    }
    return replace(typed, **tables)


class Links:
    """The objects that serialized values refer to, and do not contain.

    Attributes:
        facts: The facts that hold the objects of other modules.
        sources: The source files, by `InputFile.relative`, which does not depend on the command.
        relative_paths: The key in `sources` for the path of each source file.
        recorder: The recorder of the pass that is running, if any.
        open_variables: The type variables that later modules can bind. All modules share them, so a
            value that refers to one is valid only during this build.
    """

    def __init__(self, facts: Facts) -> None:
        self.facts = facts
        self.sources: dict[str, Source] = {}
        self.relative_paths: dict[str, str] = {}
        self.recorder: Recorder | None = None
        self.open_variables: list[TVar] = []

    def add_source(self, relative: str, source: Source) -> None:
        """Add a source file. Its text becomes a dependency of each pass that reads it."""
        self.facts.roots["text", relative] = source.text
        self.relative_paths[source.path] = relative
        self.sources[relative] = _WatchedSource(source, self)

    @contextmanager
    def recording(self, recorder: Recorder) -> Iterator[None]:
        """Record the reads of source text with `recorder`."""
        outer, self.recorder = self.recorder, recorder
        try:
            yield
        finally:
            self.recorder = outer


class _WatchedSource(Source):
    """A source file as summaries refer to it. No fingerprint covers its text."""

    __slots__ = ("_links", "_source")

    def __init__(self, source: Source, links: Links) -> None:
        self.path = source.path
        self._source = source
        self._links = links

    def __getattr__(self, name: str) -> object:
        return getattr(self._read(), name)

    def _read(self) -> Source:
        if self._links.recorder is not None:
            self._links.recorder.record((("text", self._links.relative_paths[self.path]),))
        return self._source

    def line_starts(self) -> list[int]:
        return self._read().line_starts()


class Writer(pickle.Pickler):
    """A serializer for a sequence of values, which may share objects.

    Args:
        links: The objects to refer to.
        recorder: Records a dependency on each fact that a value refers to.
        keys: The values that replace the AST nodes. By default, only blocks are replaced.

    Attributes:
        is_open: Whether a value refers to one of `Links.open_variables`.
    """

    def __init__(
        self,
        links: Links,
        recorder: Recorder | None = None,
        keys: Mapping[tree.Node, Hashable] | None = None,
    ) -> None:
        self._buffer = BytesIO()
        super().__init__(self._buffer, pickle.HIGHEST_PROTOCOL)
        self.is_open = False
        self._links = links
        self._recorder = recorder
        self._addresses = links.facts.addresses if recorder else {}
        # Another module may have reached an object first, through a fact that this one ignores.
        self._preferred = links.facts.addresses_in(recorder.trace if recorder else ())
        self._built_in = built_in_positions()
        self._keys = keys

    def write(self, *values: object) -> bytes:
        """Serialize values. Raises RecursionError if one is nested too deeply for the C stack."""
        with recursion_limit(ORIGINAL_LIMIT):
            for value in values:
                self.dump(value)
        return self._buffer.getvalue()

    def reducer_override(self, value: Any) -> Any:
        cls, identity = value.__class__, id(value)
        if identity in self._built_in:
            return _link, ("built-in", self._built_in[identity])
        if cls is Source or cls is _WatchedSource:
            return _link, ("source", self._links.relative_paths[value.path])
        if cls is LibraryFunction:
            return _link, ("library", value.name)
        if self._recorder and identity in self._addresses:
            address = self._preferred.get(identity) or self._addresses[identity]
            self._recorder.record(address[0])
            return _link, ("address", address)
        if cls is Span:
            return cls, tuple(value)
        if self._keys is not None and isinstance(value, tree.Node):
            return _link, ("value", self._keys[value])
        if cls is tree.Block or cls is OmittedBlock:
            return OmittedBlock, (value.span,)
        if cls is TVar and value.ref is not None:
            return _link, ("value", prune(value))
        if cls is TVar and value.level != GENERIC:
            self.is_open = True
            self._links.open_variables.append(value)
            return _link, ("variable", len(self._links.open_variables) - 1)
        if cls is TVar:
            # A solved constraint has no effect, but it holds closures over the checker's state.
            return cls, (GENERIC, value.name), (None, {"bounds": value.unsolved_bounds() or None})
        return NotImplemented


class Reader(pickle.Unpickler):
    """A deserializer for the output of `Writer`. Each call of `load` returns the next value."""

    def __init__(self, data: bytes, links: Links) -> None:
        super().__init__(BytesIO(data))
        self._links = links

    def find_class(self, module: str, name: str) -> Any:
        if module == __name__ and name == _link.__name__:
            return self._resolver()
        return _data_class(module, name)

    def _resolver(self) -> Callable[[str, Any], object]:
        links = self._links
        lookups: dict[str, Callable[[Any], object]] = {
            "built-in": built_in_objects().__getitem__,
            "source": links.sources.__getitem__,
            "address": links.facts.object_at,
            "library": LIBRARY.__getitem__,
            "variable": links.open_variables.__getitem__,
            "value": lambda value: value,
        }
        return lambda kind, key: lookups[kind](key)


def _link(kind: str, key: object) -> NoReturn:
    """Represent a linked object in serialized data. `Reader` substitutes its own function."""
    raise Uncacheable(f"only a Reader can resolve the {kind} link {key}")


@cache
def _data_class(module: str, name: str) -> type:
    """Return a class that serialized data may create. Raises Uncacheable for any other name."""
    for placeholder in (Omitted, OmittedBlock):
        if (module, name) == (placeholder.__module__, placeholder.__name__):
            return placeholder
    if f"{module}.".startswith(_PACKAGES):
        cls = vars(sys.modules.get(module) or import_module(module)).get(name)
        if isinstance(cls, type) and cls.__module__ == module:
            return cls
    raise Uncacheable(f"a summary cannot contain {module}.{name}")
