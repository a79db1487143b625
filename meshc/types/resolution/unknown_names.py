"""Diagnostics and suggestions for undefined names (E0004)."""

import re

from meshc.diagnostics.other_language_methods import help_for_member, help_for_module, listing
from meshc.diagnostics.other_language_names import (
    STRING_PREFIX_HELP,
    help_for_name,
    keyword_for,
    misspelt_keyword,
)
from meshc.diagnostics.suggest import change, did_you_mean, suggest, suggestion_for
from meshc.syntax import tree
from meshc.syntax.token_kinds import KEYWORDS
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import find_trait
from meshc.types.constraints.solver import Context
from meshc.types.constraints.stdlib_signatures import (
    BARE_NAMES,
    in_library,
    library_module,
    library_modules,
)
from meshc.types.declarations.annotations import (
    declared_struct,
    declared_sum,
    exported_elsewhere,
    may_be_unresolved,
    private_owner,
)
from meshc.types.declarations.declarations import public_functions
from meshc.types.declarations.hidden_names import report_hidden
from meshc.types.environment.scopes import Env
from meshc.types.resolution.ambiguous_names import qualified_spelling
from meshc.types.resolution.derived_functions import (
    missing_derivation,
    static_names,
)

# The rest of a path in the syntax of Rust, as in `Color::Red`.
_PATH = re.compile(r"::(\w+)")
_TEST_LABEL = re.compile(r'[ (]*".*"\)? do\b')
PATH_HELP = "a qualified name has a dot: write `{}.{}`"


def report_undefined(cx: Context, env: Env, node: tree.Name) -> None:
    """Report an undefined unqualified name (E0004)."""
    name = node.name
    is_variable = name[:1].islower() and not cx.source.text.startswith("(", node.span.end)
    if not is_variable and report_hidden(cx, [name], node.span):
        return
    line, _ = cx.source.position(node.span.start)
    if may_be_unresolved(cx, name) or line in cx.typo_lines:
        cx.errors += 1
        return
    keyword = _meant_as_keyword(cx, node) if cx.explains_errors else None
    if keyword is not None or (name[0].isupper() and _PATH.match(cx.source.text, node.span.end)):
        cx.typo_lines.add(line)
    cx.error(
        "E0004",
        f"undefined variable: {name}",
        node.span,
        label="not found in this scope",
        helps=[f"did you mean `{keyword}`?"] if keyword else _undefined_help(cx, env, node),
        everywhere=name[0].isupper() and name not in env.frame.type_params,
    )


def _undefined_help(cx: Context, env: Env, node: tree.Name) -> list[str]:
    if not cx.explains_errors:
        return []
    name = node.name
    if name in STRING_PREFIX_HELP and cx.source.text.startswith('"', node.span.end):
        return [STRING_PREFIX_HELP[name]]
    if (path := _PATH.match(cx.source.text, node.span.end)) and (
        declared_sum(cx, name) or name in cx.scope.qualifiers or library_module(name)
    ):
        return [PATH_HELP.format(name, path[1])]
    if declared_struct(cx, name) is not None:
        return [f"`{name}` is a struct: write `{name} {{ … }}`"]
    if declared_sum(cx, name) is not None:
        return [f"`{name}` is a type: write `{name}.` and the name of a variant"]
    if name in cx.services and not cx.services[name].definition.has_start:
        kind = "an entity" if cx.services[name].entity else "a sharded service"
        return [f"`{name}` is {kind}, not a value: call one of its functions, as in `{name}.…`"]
    if name in cx.services:
        return [f"`{name}` is a service: start it with `{name}.start(…)`"]
    if name in env.frame.type_params and not name.startswith("Self"):
        return [f"`{name}` is a type parameter, and cannot be used as a value"]
    if find_trait(cx, (name,)) is not None:
        return [f"`{name}` is an interface: write `{name}.` and the name of a method"]
    if name in ("test", "describe") and _TEST_LABEL.match(cx.source.text, node.span.end):
        return ["tests are allowed only in `*.test.mpl` files"]
    if name in cx.defining:
        return [f"a closure cannot refer to itself: define a named function, `fn {name}(…)`"]
    if name in ("Int", "Float", "String") and cx.source.text.startswith("(", node.span.end):
        return help_for_name(name.lower())
    if name in cx.scope.qualifiers or library_module(name):
        return [f"`{name}` is a module: write `{name}.` and the name of a function"]
    elsewhere = _module_path_help(cx, node) or exported_elsewhere(cx, name)
    if elsewhere:
        return elsewhere
    candidates = [*env.visible(), *cx.values, *cx.scope.library_names, *library_module("")]
    candidates += BARE_NAMES
    if name[:1].isupper():
        owner = private_owner(cx, name)
        if owner is not None:
            return [owner]
        if cx.scope.paths.get(name, cx.scope.name) != cx.scope.name:
            return _import_or_qualifier_help(name)
        candidates += [*cx.scope.qualifiers, *library_modules()]
    if cx.source.text[node.span.end :].startswith("."):
        modules = (m for m in (*cx.scope.qualifiers, *library_modules()) if m.lower() == name)
        module = next(modules, None)
        if module is not None:
            return [f"did you mean `{module}`?"]
        member = re.match(r"\.(\w+)", cx.source.text[node.span.end :])
        advice = help_for_module(name, member[1] if member else "", in_library)
        if advice:
            return advice
    # A call of a library function without its module is more likely than a misspelling.
    is_call = cx.source.text.startswith("(", node.span.end) and name[:1].islower()
    is_typo = suggest(name, [*env.visible(), *cx.values]) is not None
    return (
        help_for_name(name)
        or (_import_or_qualifier_help(name) if is_call and not is_typo else [])
        or did_you_mean(name, (other for other in candidates if _same_kind(name, other)))
        or did_you_mean(name, (word for word in KEYWORDS if _same_kind(name, word)))
        or _import_or_qualifier_help(name)
    )


def _module_path_help(cx: Context, node: tree.Name) -> list[str]:
    """Return help if `node` starts the path of a module that has another qualifier."""
    members = re.compile(r"(\.\w+)*").match(cx.source.text, node.span.end)
    parts = [node.name, *(members[0].split(".")[1:] if members else ())]
    for length in range(len(parts) - 1, 0, -1):
        module = cx.scope.paths.get(".".join(parts[:length]))
        if module is not None and (length > 1 or module in cx.scope.qualified):
            return [qualified_spelling(cx, module, parts[length])]
    return []


def _same_kind(name: str, other: str) -> bool:
    """Return whether two names start with the same case, or differ only in case."""
    return name[:1].isupper() == other[:1].isupper() or name.lower() == other.lower()


def _import_or_qualifier_help(name: str) -> list[str]:
    """Return help for a missing import or a missing module qualifier."""
    if name[:1].isupper():
        return [f"if `{name}` is a module of this project, import it: `import {name}`"]
    owners = [owner for owner in library_modules() if name in library_module(owner)]
    if owners:
        return ["write " + " or ".join(f"`{owner}.{name}(…)`" for owner in owners[:3])]
    return []


# The text before and after a word that is used as a statement keyword.
_BEFORE_STATEMENT = re.compile(r"(^|[;\n]|\b(do|else|end|pub)|->)[ \t]*$")
_AFTER_KEYWORD = re.compile(r"[ \t]+[\w\"\[(]|\(\w+\)[ \t]*($|\n)")


def _meant_as_keyword(cx: Context, node: tree.Name) -> str | None:
    """Return the keyword that was probably intended by a name at the start of a statement.

    A misspelled keyword followed by an operand parses as two statements on one line.
    """
    text = cx.source.text
    start, end = node.span
    before = text[max(0, text.rfind("\n", 0, start)) : start]
    if not _BEFORE_STATEMENT.search(before) or not _AFTER_KEYWORD.match(text, end):
        return None
    if text.startswith("(", end) and node.name in library_module("Process"):
        # `unlink(pid)` is not a misspelling of `link`.
        return None
    words: tuple[str, ...] = (*KEYWORDS, "from")
    if before.rstrip().endswith("end"):
        words = ("deriving",)
    return keyword_for(node.name) or misspelt_keyword(node.name, words)


def _twin(qualifier: str, name: str) -> list[str]:
    """Suggest the same function from a module whose name differs only in case (`HTTP`, `Http`)."""
    twins = (m for m in library_modules() if m != qualifier and m.lower() == qualifier.lower())
    return [f"did you mean `{twin}.{name}`?" for twin in twins if name in library_module(twin)]


def report_no_member(cx: Context, node: tree.Field, qualifier: str) -> None:
    name = node.name
    if report_hidden(cx, [qualifier, name], node.span):
        return
    sum_ = declared_sum(cx, qualifier)
    module = cx.scope.module_of(qualifier, name)
    interface = cx.world.others[module] if module is not None else None
    if name in (interface.lost if interface is not None else cx.scope.tree.lost):
        cx.errors += 1
        return
    trait_info = find_trait(cx, (qualifier,)) if module is None else None
    is_variant = sum_ is not None and name[:1].isupper()
    helps: list[str] = []
    type_ = interface.types.get(name) if interface is not None else None
    if interface is not None and (name in interface.functions or (type_ and not type_.public)):
        helps = [f"`{name}` is private in `{qualifier}`; add `pub` to its definition"]
    elif type_ is not None:
        helps = [f"`{qualifier}.{name}` is a type, not a value"]
    elif interface is not None and name in interface.services:
        helps = [f"`{qualifier}.{name}` is a service; call one of its functions"]
    elif (trait := missing_derivation(cx, qualifier, name)) is not None:
        helps = [f"add `{trait}` to the `deriving(…)` clause of `{qualifier}`"]
    else:
        member_names = [*static_names(cx, qualifier)]
        if not is_variant:
            member_names += library_module(qualifier)
        if interface is not None:
            member_names += [
                key for key, has in interface.functions.items() if public_functions(has)
            ]
        if sum_ is not None:
            member_names += sum_.variants
        if qualifier in cx.services:
            member_names += cx.services[qualifier].clients
        if trait_info is not None:
            member_names += trait_info.methods
        closest = suggest(name, member_names)
        helps = help_for_member(
            qualifier, name, member_names, f"{qualifier}.", in_library
        ) or _twin(qualifier, name)
        if not helps and closest:
            helps = [change(f"did you mean `{qualifier}.{closest}`?", closest)]
        elif not helps and member_names:
            helps = [listing(qualifier, member_names)]
    if module is None and sum_ is not None and (is_variant or not library_module(qualifier)):
        message = f"type `{qualifier}` has no variant `{name}`"
    elif qualifier in cx.services and module is None and not library_module(qualifier):
        kind = "entity" if cx.services[qualifier].entity else "service"
        message = f"{kind} `{qualifier}` has no function `{name}`"
        if kind == "entity" and name == "start":
            helps = ["an entity needs no start, because its first request creates it"]
        elif cx.services[qualifier].sharding and name == "start":
            helps = ["a sharded service needs no start or supervisor; any request starts its key"]
    elif module is not None or library_module(qualifier):
        message = f"module `{qualifier}` has no function `{name}`"
    elif trait_info is not None:
        message = f"interface `{qualifier}` has no method `{name}`"
    else:
        message = f"type `{qualifier}` has no function `{name}`"
    cx.error("E0004", message, node.name_span, label="not found", helps=helps)


def report_undefined_type(cx: Context, path: tuple[str, ...], span: Span) -> None:
    """Report an undefined struct name in a struct literal (E0004)."""
    if not path:
        cx.error("E0004", "a struct literal starts with a name", span, label="not a struct name")
        return
    name = path[-1]
    if len(path) > 1:
        report_qualified_struct(cx, "E0004", path, span)
        return
    if name in cx.scope.unresolved or report_hidden(cx, path, span) or may_be_unresolved(cx, name):
        return
    structs = list(cx.world.current.types)
    for module in cx.scope.visible:
        structs += [key for key, _ in cx.world.others[module].public_types()]
    helps = exported_elsewhere(cx, name) or did_you_mean(name, structs)
    helps = helps or [f"define or import a struct `{name}`"]
    if declared_sum(cx, name) is not None:
        helps = [f"`{name}` is a sum type: use one of its variants"]
    elif (owner := private_owner(cx, name)) is not None:
        helps = [owner]
    cx.error("E0004", f"undefined struct: {name}", span, label="not a struct", helps=helps)


def report_qualified_struct(cx: Context, code: str, path: tuple[str, ...], span: Span) -> None:
    """Report that a name such as `Shapes.Point` is not a public struct of an imported module."""
    *_, qualifier, name = path
    if qualifier in cx.scope.unresolved or report_hidden(cx, path, span):
        return
    module = cx.scope.qualifiers.get(qualifier)
    types = cx.world.others[module].types if module is not None else {}
    if module is None:
        advice = f"`{qualifier}` is not an imported module"
    elif name not in types:
        closest = suggest(name, [key for key, info in types.items() if info.public])
        advice = suggestion_for(closest) if closest else f"`{module}` has no type `{name}`"
    elif not types[name].public:
        advice = f"`{name}` is private in `{module}`; add `pub` to its definition"
    else:
        advice = f"`{name}` is a type of `{module}`, but not a struct"
    message = f"undefined struct: {'.'.join(path)}"
    cx.error(code, message, span, label="not a struct", helps=[advice])
