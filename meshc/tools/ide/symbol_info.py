"""Signatures and documentation of symbols, for hover, completion and signature help."""

from typing import NamedTuple

from meshc.library_table import LIBRARY
from meshc.syntax import tree
from meshc.tools.ide.decorators import (
    decorator_of,
    durable_function,
    service_decorators,
    stored_prefix,
)
from meshc.tools.ide.symbols import TYPES, Occurrence, Symbol
from meshc.tools.ide.workspace import Analysis
from meshc.tools.library_index import type_declaration
from meshc.types.environment.declarations import BUILT_IN_SUMS, Interface, StructInfo, SumInfo
from meshc.types.environment.functions import Overload
from meshc.types.expressions.request_options import keyed_options
from meshc.types.terms.print import show, show_header, show_scheme
from meshc.types.terms.term import Scheme, TCon, TFun, Type, monotype
from meshc.types.typed import DurableFunction, TypedModule
from meshrt.library.functions import LibraryFunction, split_signature


class Description(NamedTuple):
    """The description of a symbol. `header` is Mesh source, and `doc` is Markdown."""

    header: str
    doc: str = ""


class Signature(NamedTuple):
    """A function signature. `parameters` holds (name, type) pairs."""

    name: str
    parameters: list[tuple[str, str]]
    result: str
    doc: str = ""


def describe(analysis: Analysis, name: Occurrence) -> Description | None:
    """Describe the symbol at an occurrence, or return None if it cannot be resolved."""
    symbol = name.symbol
    if symbol.is_local or symbol.kind == "global":
        if symbol.kind == "parameter_type":
            return Description(symbol.name)
        return Description(f"{symbol.name} :: {_type_at(analysis, name)}")
    if symbol.kind == "module":
        return _module(analysis, symbol)
    if symbol.kind == "function" and symbol.is_of_library:
        return _library(symbol.name)
    typed = _module_of(analysis, symbol.module)
    if typed is None:
        return _built_in(symbol)
    interface = typed.interface
    if symbol.kind in TYPES:
        return _type(typed, symbol)
    if symbol.kind == "field":
        info = interface.types.get(symbol.owner)
        if isinstance(info, StructInfo) and symbol.name in info.fields:
            type_ = show(info.fields[symbol.name])
            return Description(f"{symbol.name} :: {type_}{info.default_suffix(symbol.name)}")
        return None
    if symbol.kind == "variant":
        return _variant(interface, symbol)
    if symbol.kind in ("actor", "service", "supervisor"):
        return _process(analysis, typed, symbol)
    if symbol.kind == "client":
        return _client(analysis, interface, symbol)
    overloads = signatures(analysis, symbol)
    if overloads:
        headers = (_decorated(analysis, symbol, overload) for overload in overloads)
        return Description("\n".join(headers), overloads[0].doc)
    return None


def _decorated(analysis: Analysis, symbol: Symbol, signature: Signature) -> str:
    """Return the header of a function, below its decorator if it is a workflow or a step."""
    durable = durable_overload(analysis, symbol, signature)
    decorator = "" if durable is None else f"{decorator_of(durable)}\n"
    return decorator + header_of(signature)


def durable_overload(
    analysis: Analysis, symbol: Symbol, signature: Signature
) -> DurableFunction | None:
    """Return the workflow or step that one of the `signatures` of `symbol` describes, or None."""
    module = _module_of(analysis, symbol.module)
    if module is None or symbol.kind != "function":
        return None
    return durable_function(module, symbol.name, len(signature.parameters))


def header_of(signature: Signature) -> str:
    """Format a signature as `name(a :: A) -> R`."""
    listed = ", ".join(f"{name} :: {type_}" for name, type_ in signature.parameters)
    return f"{signature.name}({listed}) -> {signature.result}"


def type_of_node(analysis: Analysis, node: tree.Node | None) -> Type | Scheme | None:
    """Return the type of a name or expression, or the type scheme of a nested function."""
    typed = analysis.typed
    if isinstance(node, tree.FunctionDef) and node in typed.nested:
        return typed.nested[node].scheme
    if isinstance(node, tree.Param):
        node = node.pattern
    return typed.types.get(node) if node is not None else None


def _type_at(analysis: Analysis, name: Occurrence) -> str:
    """Return the type of a local name. If its binding has no recorded type, take it from a use."""
    type_ = type_of_node(analysis, name.node)
    untyped = tree.For | tree.Handler | tree.Messages | tree.Terminate
    if type_ is None or isinstance(name.node, untyped):
        # The name of a constant in the option of a decorator has no type, but its binding has.
        roles = ("use", "definition") if name.symbol.kind == "global" else ("use",)
        uses = (
            n for n in analysis.names.occurrences if n.symbol == name.symbol and n.role in roles
        )
        type_ = next((t for use in uses if (t := type_of_node(analysis, use.node))), None)
    return show_scheme(type_) if type_ is not None else "?"


# ---------------------------------------------------------------- functions


def signatures(analysis: Analysis, symbol: Symbol) -> list[Signature]:
    """Return one signature per overload, in order of increasing arity."""
    if symbol.is_of_library and symbol.kind == "function":
        return [library_signature(function) for function in library_functions(symbol.name)]
    typed = _module_of(analysis, symbol.module)
    if typed is None:
        return []
    interface = typed.interface
    if symbol.kind == "function" and symbol.name in interface.functions:
        overloads = interface.functions[symbol.name].overloads
        return [_overload(symbol.name, overloads[arity]) for arity in sorted(overloads)]
    if symbol.kind == "variant":
        info = interface.types.get(symbol.owner)
        variant = info.variants.get(symbol.name) if isinstance(info, SumInfo) else None
        return [] if variant is None else [_plain(symbol.name, (), variant.scheme)]
    if symbol.kind == "client":
        service = interface.services.get(symbol.owner)
        client = service.clients.get(symbol.name) if service is not None else None
        if service is None or client is None:
            return []
        doc = service.definition.doc or ""
        if client.handler is not None:
            address = (
                [] if service.is_keyless else ["service" if service.definition.has_start else "key"]
            )
            names = address + _names(client.handler.params)
            doc = client.handler.doc or doc
            if client.presence is not None:
                doc = f"{doc}\n\nOption: `as:`, of type `{show(client.presence)}`.".lstrip()
            elif not (service.definition.has_start or client.ref.is_watch):
                options = ", ".join(f"`{name}:`" for name in keyed_options(service, client.handler))
                doc = f"{doc}\n\nOptions: {options}.".lstrip()
        elif service.entity:
            names, doc = ["after", "limit"], "Return up to `limit` stored keys after `after`."
        elif client.ref.is_monitor:
            names = ["message"] if service.is_keyless else ["key", "message"]
            doc = "Start a key, and receive `message` when it stops."
        elif service.sharding:
            names, doc = [], "Return the running keys of all nodes."
        else:
            names = _names(service.init[0].clause.params) if service.init else []
        return [_plain(f"{symbol.owner}.{symbol.name}", names, client.type, doc)]
    if symbol.kind == "actor" and symbol.name in interface.actors:
        actor = interface.actors[symbol.name]
        names = _names(actor.definition.params)
        return [_plain(symbol.name, names, actor.type, actor.definition.doc or "")]
    if symbol.kind == "method":
        trait = next((t for t in interface.traits.values() if t.key == symbol.owner), None)
        method = trait.methods.get(symbol.name) if trait is not None else None
        if method is None or trait is None or trait.definition is None:
            return []
        declaration = next((m for m in trait.definition.methods if m.name == symbol.name), None)
        names = _names(declaration.params) if declaration is not None else []
        return [_plain(symbol.name, names, method.type)]
    return []


def _names(params: tuple[tree.Param, ...]) -> list[str]:
    return [
        param.pattern.name if isinstance(param.pattern, tree.PName) else f"arg{at}"
        for at, param in enumerate(params, 1)
    ]


def _overload(name: str, overload: Overload) -> Signature:
    docs = [clause.doc for clause in overload.clauses if clause.doc]
    names = _names(overload.clauses[0].clause.params)
    return _plain(name, names, overload.type, docs[0] if docs else "")


def _plain(
    name: str, names: tuple[str, ...] | list[str], type_: Scheme | Type, doc: str = ""
) -> Signature:
    pruned = monotype(type_)
    if not isinstance(pruned, TFun):
        return Signature(name, [], show_scheme(type_), doc)
    count = len(pruned.params)
    names = [*names, *(f"arg{at}" for at in range(len(names) + 1, count + 1))][:count]
    return _split(name, show_header(names, type_), doc)


def _split(name: str, header: str, doc: str) -> Signature:
    """Parse a header of the form `(a :: A, b :: B) -> R` into a signature."""
    parts, rest = split_signature(header)
    named = [part.partition(" :: ")[::2] for part in parts]
    return Signature(name, named, rest.strip().removeprefix("-> "), doc)


# ---------------------------------------------------------------- the standard library


def library_functions(name: str) -> list[LibraryFunction]:
    """Return the overloads of a standard library function, given its qualified name."""
    functions = [LIBRARY[name]] if name in LIBRARY else []
    return functions + [LIBRARY[full] for n in range(9) if (full := f"{name}/{n}") in LIBRARY]


def library_signature(function: LibraryFunction) -> Signature:
    heading = function.heading
    name = function.name.partition("/")[0]
    doc = "\n\n".join(function.paragraphs)
    doc += f"\n\n```mesh\n{function.example}\n```" if function.example else ""
    if heading.startswith(f"{name}("):
        return _split(name, heading.removeprefix(name), doc)
    return Signature(name, [], heading.partition(" :: ")[2], doc)


def _library(name: str) -> Description | None:
    functions = library_functions(name)
    if not functions:
        return None
    doc = library_signature(functions[0]).doc
    return Description("\n".join(function.heading for function in functions), doc)


# ---------------------------------------------------------------- types, modules, processes


def _module_of(analysis: Analysis, module: str) -> TypedModule | None:
    analysis = analysis.extended or analysis
    return analysis.typed if module == analysis.scope.name else analysis.modules.get(module)


def _built_in(symbol: Symbol) -> Description | None:
    if symbol.kind == "variant" and symbol.owner in BUILT_IN_SUMS:
        scheme = BUILT_IN_SUMS[symbol.owner].variants[symbol.name].scheme
        return Description(f"{symbol.name} :: {show_scheme(scheme)}")
    if symbol.kind == "interface":
        return Description(f"interface {symbol.name}")
    if symbol.kind in TYPES:
        return Description(type_declaration(symbol.name) or f"type {symbol.name}")
    if symbol.kind == "method":
        return Description(f"{symbol.name}: a method of {symbol.owner}")
    return None


def _type(typed: TypedModule, symbol: Symbol) -> Description | None:
    for item in typed.tree.items:
        kinds = (tree.StructDef, tree.SumDef, tree.AliasDef, tree.InterfaceDef)
        if isinstance(item, kinds) and item.name == symbol.name:
            return Description(typed.source.text[slice(*item.span)], item.doc or "")
    return None


def _variant(interface: Interface, symbol: Symbol) -> Description | None:
    info = interface.types.get(symbol.owner)
    variant = info.variants.get(symbol.name) if isinstance(info, SumInfo) else None
    if variant is None:
        return None
    payload = f"({', '.join(map(show, variant.payload))})" if variant.payload else ""
    of = show(TCon(symbol.owner, variant.of.variables, symbol.module))
    return Description(f"{symbol.name}{payload} :: {of}")


def _client(analysis: Analysis, interface: Interface, symbol: Symbol) -> Description | None:
    service = interface.services.get(symbol.owner)
    client = service.clients.get(symbol.name) if service is not None else None
    if client is None:
        return None
    handler = client.handler
    signature = signatures(analysis, symbol)[0]
    if handler is None:
        return Description(header_of(signature), signature.doc)
    parameters = signature.parameters[client.ref.arity - len(handler.params) :]
    listed = ", ".join(f"{name} :: {type_}" for name, type_ in parameters)
    result = f" :: {signature.result}" if handler.kind == "call" else ""
    if client.ref.is_watch:
        result = f" :: {signature.result.removeprefix('Watch<').removesuffix('>')}"
    header = f"{stored_prefix(handler.stored)}{handler.kind} {handler.name}({listed}){result}"
    return Description(header, signature.doc)


def _process(analysis: Analysis, typed: TypedModule, symbol: Symbol) -> Description | None:
    if symbol.kind == "actor":
        if symbol.name not in typed.interface.actors:
            return None
        signature = signatures(analysis, symbol)[0]
        return Description(f"actor {header_of(signature)}", signature.doc)
    if symbol.kind == "service":
        service = typed.interface.services.get(symbol.name)
        if service is None:
            return None
        lines = [f"{service_decorators(service)}service {symbol.name}"]
        for name in service.clients:
            client = Symbol("client", symbol.module, name, symbol.name)
            lines += [f"  {header_of(overload)}" for overload in signatures(analysis, client)]
        return Description("\n".join(lines), service.definition.doc or "")
    for item in typed.tree.items:
        if isinstance(item, tree.SupervisorDef) and item.name == symbol.name:
            return Description(f"supervisor {symbol.name}", item.doc or "")
    return None


def _module(analysis: Analysis, symbol: Symbol) -> Description:
    typed = _module_of(analysis, symbol.module)
    doc = typed.tree.doc if typed is not None else None
    return Description(f"module {symbol.module or symbol.name}", doc or "")
