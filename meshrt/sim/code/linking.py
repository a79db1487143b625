"""Linking of functions and values that are copied to a machine with another build.

The code of a test was compiled against the test's build, but the machine must run only its own
version of the application. The functions of *test modules* are therefore copied, and every other
definition that they use is replaced with the machine's definition of the same stored name. The
signatures must agree as they must for a remote call, and structs are converted by the codec of the
cluster. Any other difference fails the run.

A test module is the test file, or a module that controls a simulation through `Sim`.

Generated functions without a signature, such as a service's `start`, are matched by name and number
of parameters. Linking relies on the optimizer: it never inlines across modules, and a test module
calls no clone of another module.
"""

import dis
import io
import marshal
import pickle
from collections.abc import Callable, Generator, Iterator
from functools import cache, partial
from importlib import import_module
from pkgutil import resolve_name
from types import CellType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any, Final, NamedTuple, NoReturn

from meshrt.cluster.terms.primitives import PidTriple, ProtocolError
from meshrt.sim.code.builds import PACKAGE, TEST_BUILD
from meshrt.sim.code.copying import pack, unpack
from meshrt.sim.code.isolates import IMPORTER, Isolate
from meshrt.sim.kernel import sim
from meshrt.values import Struct, Variant
from meshrt.values.adt import TYPES, wire_name
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.unknown_fields import ExtendedConstructor

ENTRY_MODULE: Final = f"{PACKAGE}.main"

# The functions of `Sim` that the application itself may call.
_PRODUCTION_FUNCTIONS: Final = ("Sim.note", "Sim.sometimes")

_ADVICE: Final = (
    "Between builds, a test can use only the definitions on which both agree.\n"
    "  Do this on a machine with the current build, or send an HTTP request instead"
)


class Copy(NamedTuple):
    """A result of `copying.pack`, and the isolate to whose definitions it refers."""

    data: bytes
    source: Isolate

    def load(self) -> Any:
        """Return the value in the active isolate. Fails the run if its build cannot have it."""
        if self.source.build is IMPORTER.active.build:
            return unpack(self.data)
        return _linker(self.source, IMPORTER.active).unpack(self.data)

    def check_step(self, step: Any) -> None:
        """Fail the run if the source has another signature for this `Step` of the active build."""
        if self.source.build is not IMPORTER.active.build:
            _linker(self.source, IMPORTER.active).counterpart(("step", step.name))


def copy_of(value: object, description: str = "the function") -> Copy:
    """Serialize a value of the running machine. Panics like `copying.pack`."""
    return Copy(pack(value, description), IMPORTER.active)


# ---------------------------------------------------------------- the definitions of a build

_Key = tuple[Any, ...]
"""The kind of a definition, its stored name, and any further values that identify it."""


class _Definition(NamedTuple):
    value: Any
    signature: str


def _captured(function: Any) -> dict[str, Any]:
    if not isinstance(function, FunctionType):
        return {}
    cells = (cell.cell_contents for cell in function.__closure__ or ())
    return dict(zip(function.__code__.co_freevars, cells, strict=True))


def _describe(value: Any) -> tuple[_Key, str] | None:
    """Return the key and the signature of a workflow, a step or the client of a handler."""
    captured = _captured(value)
    owner: Any = value.__self__ if isinstance(value, MethodType) else captured.get("handler")
    if type(value).__module__ == "meshrt.durable.workflows.registry":
        return ("workflow", value.name), f"{value.parameters} -> {value.result_type}"
    if step := getattr(value, "mesh_step", None):
        return ("step", step.name), step.types
    if hasattr(owner, "full_name"):
        service, handler, types = owner.full_name
        return ("handler", f"{service}.{handler}"), types
    if hasattr(owner, "key_type"):
        return ("function", f"{owner.name}.{value.__name__}"), f"for keys of {owner.key_type}"
    entity: Any = captured.get("self")
    if hasattr(entity, "key_type"):
        signature = f"{captured['types']} for keys of {entity.key_type}"
        return ("handler", f"{entity.name}.{captured['name']}"), signature
    return None


@cache
def _definitions(isolate: Isolate) -> dict[_Key, _Definition]:
    """Return the definitions of an isolate's program that have a signature at run time."""
    definitions = {}
    for module in isolate.build.modules:
        for value in vars(isolate.modules[module]).values():
            if description := _describe(value):
                definitions[description[0]] = _Definition(value, description[1])
    functions = isolate.modules["meshrt.process.core.spawning"].FUNCTIONS
    adapted_function = isolate.modules["meshrt.process.core.entry_points"].adapted_function
    for (name, arity), (entry, parameters, result) in functions.items():
        signature = f"{parameters} -> {result}" if result else parameters
        definitions["function", name, arity] = _Definition(adapted_function(entry), signature)
    return definitions


@cache
def _imports(code: bytes) -> dict[str, tuple[str, str]]:
    """Return the module and the attribute of each name that a marshalled module imports."""
    imports, module, attribute = {}, "", ""
    for instruction in dis.get_instructions(marshal.loads(code)):
        if instruction.opname == "IMPORT_NAME":
            module = instruction.argval
        elif instruction.opname == "IMPORT_FROM":
            attribute = instruction.argval
        elif instruction.opname in ("STORE_NAME", "STORE_GLOBAL") and attribute:
            imports[instruction.argval], attribute = (module, attribute), ""
    return imports


def _attributes(code: CodeType) -> set[str]:
    """Return the attributes that a function or one of its closures uses."""
    steps = dis.get_instructions(code)
    names = {step.argval for step in steps if step.opname.endswith(("_ATTR", "_METHOD"))}
    closures = (constant for constant in code.co_consts if isinstance(constant, CodeType))
    return names.union(*map(_attributes, closures))


def _takes_process(function: Any) -> bool:
    return isinstance(function, FunctionType) and function.__code__.co_varnames[:1] == ("me",)


def _layout(cls: Any) -> tuple[object, ...]:
    return cls.__match_args__, cls.mesh_shape, getattr(cls, "mesh_keys", ())


def _tags(variants: dict[str, Any]) -> set[tuple[str, int]]:
    return {(name, cls.mesh_tag) for name, cls in variants.items()}


# ---------------------------------------------------------------- linking


class _Linker:
    """The translation from the isolate `source` to the isolate `target`, which must be active."""

    def __init__(self, source: Isolate, target: Isolate) -> None:
        self._source, self._target = source, target
        self._namespaces: dict[str, _Namespace] = {}

    def unpack(self, data: bytes) -> Any:
        """Deserialize a value that the source has serialized."""
        return _Unpickler(data, self).load()

    def _reject(self, problem: str) -> NoReturn:
        message = f'the machine "{sim.running.name}" runs {self._target.build.title}, {problem}'
        sim.fail("panic", f"{message}\n  {_ADVICE}.")

    def _imports_of(self, module: str) -> dict[str, tuple[str, str]]:
        return _imports(self._source.build.code_cache[module][1])

    def _is_test_module(self, module: str) -> bool:
        imports = self._imports_of(module).values()
        library = self._source.modules["meshrt.library.functions"].LIBRARY
        return (module, self._source.build.name) == (ENTRY_MODULE, TEST_BUILD) or any(
            (entry.function.__module__, entry.function.__name__) in imports
            for name, entry in library.items()
            if name.startswith("Sim.") and name not in _PRODUCTION_FUNCTIONS
        )

    def global_value(self, module: str, name: str) -> Any:
        """Return the replacement for a global of a test module. Raises KeyError for a builtin."""
        value = vars(self._source.modules[module])[name]
        module, name = self._imports_of(module).get(name, (module, name))
        if not module.startswith(f"{PACKAGE}."):
            return getattr(__import__(module, fromlist=[name]), name)
        linked = self.definition(module, name)
        cls = value if isinstance(value, type) else type(value)
        if issubclass(cls, Variant) and cls.__module__.startswith(f"{PACKAGE}."):
            self._check_variants(cls.mesh_type)
        return linked

    def definition(self, module: str, name: str) -> Any:
        """Return the replacement for a definition or a constant of one of the source's modules."""
        value = vars(self._source.modules[module])[name]
        if isinstance(value, type) and issubclass(value, Struct | Variant):
            return self._constructor(value)
        if isinstance(value, ModuleType):
            return self._python_module(value.__name__)
        if type(value).__module__ == "meshrt.python.calls.thread":
            # An `@python` declaration keeps the state of its calls in a global.
            return import_module("meshrt.python.calls.thread").CallSite(value.pins)
        if type(value).__module__ == "meshrt.python.workers.calls":
            functions = value.function, value.target.call, value.target.convert
            site = import_module("meshrt.python.workers.calls").WorkerSite
            return site(self._namespaces[module], *functions, value.option)
        if dotted := getattr(value, "mesh_python_name", None):
            self._python_module(dotted.partition(".")[0])
            return partial(resolve_name, dotted)
        is_function = isinstance(value, FunctionType) and "__mesh__" in value.__globals__
        # The source's code contains the declared default of a field, so it also evaluates it.
        if is_function and (self._is_test_module(module) or self._is_default(value)):
            function = self._function(value.__code__, module, 0)
            function.__defaults__, function.__kwdefaults__ = self._copy(
                (value.__defaults__, value.__kwdefaults__), name
            )
            vars(function).update(vars(value))
            return function
        for key, definition in _definitions(self._source).items():
            if definition.value is value:
                return _with_convention(value, self.counterpart(key))
        return self._generated(module, value) if is_function else self._copy(value, name)

    def counterpart(self, key: _Key) -> Any:
        """Return the target's version of a definition of the source."""
        expected, title = _definitions(self._source)[key].signature, f"{key[0]} `{key[1]}`"
        definition = _definitions(self._target).get(key)
        if definition is None:
            self._reject(f"which has no {title}")
        if definition.signature != expected:
            self._reject(f"whose {title} is `{definition.signature}`, not `{expected}`")
        from meshrt.cluster.wire.type_versions import difference, versions_in

        with self._source.entered():
            versions = versions_in(expected)
        for version in versions:
            if difference(version):
                self._reject(f"whose {title} uses an incompatible version of `{version[0]}`")
        return definition.value

    def _generated(self, module: str, function: FunctionType) -> Any:
        """Return the counterpart of a function without a signature, such as a service's `start`."""
        other = getattr(self._target.modules.get(module), function.__name__, None)
        if not isinstance(other, FunctionType) or _arity(other) != _arity(function):
            name = f"{function.__globals__['__mesh__']}.{function.__qualname__}"
            self._reject(f"which has no function `{name}` with the same parameters")
        return _with_convention(function, other)

    def _python_module(self, name: str) -> ModuleType:
        """Return the module of an `@python` function. Each build has its own Python files."""
        try:
            return import_module(name)
        except ImportError:
            self._reject(f"which does not use the Python module `{name}`")

    def _copy(self, value: object, name: str) -> Any:
        with self._source.entered():
            data = pack(value, f"`{name}`")
        return self.unpack(data)

    def closure(self, code: bytes, module: str, cells: int) -> FunctionType:
        """Replace `meshrt.process.multicore.serialization._new_function`."""
        if not module.startswith(f"{PACKAGE}."):
            from meshrt.process.multicore.serialization import _new_function

            return _new_function(code, module, cells)
        if not self._is_test_module(module):
            name = vars(self._source.modules[module])["__mesh__"]
            self._reject(f"so it cannot run a closure of `{name}` from {self._source.build.title}")
        return self._function(marshal.loads(code), module, cells)

    def _function(self, code: CodeType, module: str, cells: int) -> FunctionType:
        if module not in self._namespaces:
            self._namespaces[module] = _Namespace(self, vars(self._source.modules[module]))
        self._check_attributes(_attributes(code))
        closure = tuple(CellType() for _ in range(cells))
        return FunctionType(code, self._namespaces[module], None, None, closure)

    def _common_types(self) -> Iterator[tuple[str, Any, Any]]:
        """Yield the name and the two versions of each struct and sum type that both builds have."""
        for name, entry in self._source.types.items():
            is_sum = isinstance(entry, dict)
            if name in TYPES and "#" not in name and isinstance(TYPES[name], dict) == is_sum:
                yield name, entry, TYPES[name]

    def _is_default(self, function: FunctionType) -> bool:
        defaults = (getattr(entry, "mesh_defaults", {}) for entry in self._source.types.values())
        return any(function in functions.values() for functions in defaults)

    def _check_attributes(self, attributes: set[str]) -> None:
        """Reject code that would misread the target's values, as it has the source's layouts."""
        # The code does not say to which struct a field belongs, so any compatible one will do.
        lacking = set(attributes)
        for _, ours, theirs in self._common_types():
            if getattr(ours, "mesh_shape", 0) == getattr(theirs, "mesh_shape", None):
                lacking.difference_update(theirs.__match_args__)
        for name, ours, theirs in self._common_types():
            if isinstance(ours, dict):
                if "mesh_tag" in attributes and not _tags(theirs) <= _tags(ours):
                    self._reject(f"whose `{name}` has other variants, which a `case` may confuse")
                continue
            fields = ours.__match_args__
            if field := next((field for field in fields if field in lacking), None):
                self._reject(f"whose `{name}` has no compatible field `{field}`")
            is_updated = "mesh_constructor" in attributes and not attributes.isdisjoint(fields)
            if is_updated and fields != theirs.__match_args__:
                self._reject(f"whose `{name}` has other fields, so the test cannot update it there")

    def _check_variants(self, name: str) -> None:
        """Reject a further variant, which would silently take the last branch of a `case`."""
        variants: Any = TYPES[name]
        for variant in variants:
            if variant not in self._source.types[name]:
                self._reject(f"whose `{name}` also has the variant `{variant.partition('#')[0]}`")

    def _constructor(self, cls: Any) -> Any:
        """Return the target's class, or a function that takes the fields of the source's class."""
        name = cls.mesh_type
        entry = TYPES.get(name)
        if entry is None:
            self._reject(f"which has no type `{name}`")
        if issubclass(cls, Variant):
            variants = entry if isinstance(entry, dict) else {}
            variant = variants.get(wire_name(cls.mesh_stored_name, cls.mesh_shape))
            if variant is None:
                self._reject(f"whose `{name}` has no such variant as `{cls.mesh_name}`")
            return variant
        if isinstance(entry, dict) or entry.mesh_shape != cls.mesh_shape:
            self._reject(f"whose `{name}` has other required fields")
        return entry if _layout(entry) == _layout(cls) else partial(self._convert, cls)

    def extended_constructor(self, constructor: Any, data: bytes) -> Any:
        """Replace `ExtendedConstructor`. The target may know the fields in `data`."""
        if not isinstance(constructor, partial):
            return ExtendedConstructor(constructor, data)
        return partial(self._convert, ExtendedConstructor(constructor.args[0], data))

    def _convert(self, constructor: Callable[..., Any], *fields: Any) -> Any:
        """Create a struct of the source, and return what the target would receive from a peer."""
        from meshrt.cluster.terms import codec as terms

        # The fields belong to the target already, so pids and functions pass through unchanged.
        opaque: list[object] = []

        def to_triple(value: object) -> PidTriple:
            opaque.append(value)
            return PidTriple("", 0, len(opaque) - 1)

        codec = terms.TermCodec(to_triple, lambda triple: opaque[triple.number])
        value = constructor(*fields)
        try:
            return codec.decode(codec.pack(value))
        except terms.UnknownType, ProtocolError:
            self._reject(f"whose `{value.mesh_type}` has a field of another type")


_linker: Final = cache(_Linker)


def _arity(function: FunctionType) -> int:
    count = function.__code__.co_argcount
    return count - 1 if _takes_process(function) else count


def _with_convention(original: Any, function: Any) -> Any:
    """Adapt `function` to the callers of `original`. A function may suspend in only one build."""
    if _takes_process(original) == _takes_process(function):
        return function
    if _takes_process(function):
        return import_module("meshrt.process.api").Suspending(function)

    @preemptible_in_callback
    def suspending(_me: object, *arguments: Any) -> Generator[Any, Any, Any]:
        yield from ()
        return function(*arguments)

    return suspending


class _Namespace(dict[str, Any]):
    """The globals of a test module on the target.

    Each is linked on first use, so a branch that is not taken may use any definition.
    """

    def __init__(self, linker: _Linker, source: dict[str, Any]) -> None:
        markers = (name for name in source if name.startswith("__mesh") or name == "__name__")
        super().__init__((name, source[name]) for name in markers if not callable(source[name]))
        self._linker = linker

    def __missing__(self, name: str) -> Any:
        value = self[name] = self._linker.global_value(self["__name__"], name)
        return value


class _Unpickler(pickle.Unpickler):
    def __init__(self, data: bytes, linker: _Linker) -> None:
        super().__init__(io.BytesIO(data))
        self._linker = linker

    def find_class(self, module: str, name: str) -> Any:
        if module.startswith(f"{PACKAGE}."):
            return self._linker.definition(module, name)
        if (module, name) == ("meshrt.process.multicore.serialization", "_new_function"):
            return self._linker.closure
        value = super().find_class(module, name)
        return self._linker.extended_constructor if value is ExtendedConstructor else value
