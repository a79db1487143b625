"""Mesh names of compiled functions, for crash reports and diagnostic tools.

If a function's Mesh name differs from its Python name, it is stored in the code object's
`co_qualname`: `Till.Peek` for the handler `Till_on_peek`, and `Box.show` for the method `Box_show`.
Nested functions keep the name that `compile()` assigns. A merged loop
(`meshc.lower.loops.mutual_recursion`) lists all its functions with their first lines: `even:1
odd:5`. A clone (`meshc.optimize.cloning`) has all the names of its original.
"""

from types import CodeType

from meshc.lower.pyast.global_names import plan
from meshc.lower.pyast.names import CLONE_PREFIX
from meshc.types.typed import TypedModule


def with_qualnames(code: CodeType, module: TypedModule) -> CodeType:
    """Return a copy of a module's code in which functions have their Mesh names."""
    titles = _titles(module)
    constants = [*map(_named_as_original, code.co_consts)]
    functions = [constant for constant in constants if isinstance(constant, CodeType)]
    defined_names = set(plan(module).names.values())
    for loop in functions:
        if loop.co_name in defined_names or loop.co_name.startswith(("<", "__mesh_")):
            continue
        names = {loop.co_name, CLONE_PREFIX + loop.co_name}
        entries = {f.co_name: f for f in functions if not names.isdisjoint(f.co_names)}
        entries.pop(loop.co_name, None)
        if entries:
            titles[loop.co_name] = " ".join(
                f"{titles.get(entry.co_name, entry.co_name)}:{entry.co_firstlineno}"
                for entry in sorted(entries.values(), key=lambda entry: entry.co_firstlineno)
            )
    titled = tuple(
        constant.replace(co_qualname=titles[constant.co_name])
        if isinstance(constant, CodeType) and constant.co_name in titles
        else constant
        for constant in constants
    )
    return code.replace(co_consts=titled)


def _named_as_original(value: object) -> object:
    """Remove `CLONE_PREFIX` from the names of a code object and of those inside it."""
    if not (isinstance(value, CodeType) and value.co_qualname.startswith(CLONE_PREFIX)):
        return value
    return value.replace(
        co_name=value.co_name.removeprefix(CLONE_PREFIX),
        co_qualname=value.co_qualname.removeprefix(CLONE_PREFIX),
        co_consts=tuple(map(_named_as_original, value.co_consts)),
    )


def _titles(module: TypedModule) -> dict[str, str]:
    handlers = {
        (service.definition.name, handler.client.name): handler.definition.name
        for service in module.services
        for handler in service.handlers
    }
    titles: dict[str, str] = {}
    for key, name in plan(module).names.items():
        match key:
            case ("fn" | "body", str(mesh_name), int()):
                title = mesh_name.rpartition(" for ")[2]
            case ("actor" | "supervisor", title):
                pass
            case ("init" | "upgrade" | "resume" | "view" | "terminate" as part, service, *_):
                title = f"{service}.{part}"
            case ("messages", service):
                title = f"{service}.receive"
            case ("handler", str(service), str(client)):
                title = f"{service}.{handlers[service, client]}"
            case _:
                continue
        if title != name:
            titles[name] = title
    return titles
