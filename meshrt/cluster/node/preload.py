"""Preloading of the modules that the runtime otherwise imports on first use.

An import opens a file, so it fails while clients hold all file descriptors. In one of the runtime's
tasks, that failure would stop the program. A node therefore imports these modules when it starts.
Programs that start no node do not pay for them.

The bytecode of the library functions that the program uses shows which lazy imports they need.
Those of every node are listed here. A module that only some programs load lists its own in
`__mesh_preload__`. `tests/structure/test_node_imports.py` checks that the lists are complete.
"""

import dis
import sys
from collections.abc import Iterable
from contextlib import suppress
from importlib import import_module
from types import CodeType, FunctionType, LazyImportType
from typing import Final

_ALWAYS: Final = (
    # Connections and admin queries.
    "encodings.idna",
    "meshrt.cluster.formation.handshake_errors",
    "meshrt.cluster.terms.functions",
    "meshrt.cluster.terms.key_pids",
    "meshrt.cluster.wire.ca_certificates",
    "meshrt.cluster.wire.dialling",
    "meshrt.process.core.trio_call",
    "meshrt.cluster.admin.admin_client",
    "meshrt.cluster.admin.observe_queries",
    # Values, which peers can send even if this program never creates them.
    "decimal",
    "meshrt.values.calendar.precise_instant",
    "meshrt.values.collections.custom_keys",
    "meshrt.values.collections.queue",
    "meshrt.values.collections.range",
    "meshrt.values.collections.set",
    "meshrt.values.hashing",
    # The loader consults the aliases when a peer names a module that the program lacks.
    "meshrt.system.loading.module_aliases",
    # Logging and crash reports. `traceback` imports the other three on first use.
    "meshrt.system.log",
    "meshrt.process.observe.crash_context",
    "meshrt.process.observe.deadlock",
    "meshrt.system.crash.portable_exceptions",
    "meshrt.system.secret_patterns",
    "traceback",
    "ast",
    "tokenize",
    "unicodedata",
)


def preload() -> None:
    """Import the modules that a running node may need."""
    for name in _ALWAYS:
        import_module(name)
    preload_library()


def preload_library() -> None:
    """Import the modules that the program's library functions may need."""
    seen: set[CodeType] = set()
    for name, module in list(sys.modules.items()):
        if name.startswith("mesh."):
            _preload_library_functions(vars(module).values(), seen)
    for name, module in list(sys.modules.items()):
        if name.startswith("meshrt."):
            for dependency in vars(module).get("__mesh_preload__", ()):
                with suppress(ImportError):
                    import_module(dependency)


def _preload_library_functions(values: Iterable[object], seen: set[CodeType]) -> None:
    """Resolve the lazy imports of the library functions in `values`, and of their helpers."""
    for value in list(values):
        if isinstance(value, FunctionType) and str(value.__module__).startswith("meshrt.std."):
            function = getattr(value, "__wrapped__", value)
            _preload_code(function.__code__, function.__globals__, seen)


def _preload_code(code: CodeType, namespace: dict[str, object], seen: set[CodeType]) -> None:
    if code in seen:
        return
    seen.add(code)
    for instruction in dis.get_instructions(code):
        if instruction.opname == "LOAD_GLOBAL":
            value = namespace.get(instruction.argval)
            if isinstance(value, LazyImportType):
                # The function that needs a missing package reports that when it is called.
                with suppress(ImportError):
                    value.resolve()
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            _preload_code(constant, namespace, seen)
    _preload_library_functions(map(namespace.get, code.co_names), seen)
