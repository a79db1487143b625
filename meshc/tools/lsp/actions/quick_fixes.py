"""Quick fixes for diagnostics."""

import re
from collections.abc import Callable, Iterator
from typing import Any, cast

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.diagnostics.suggest import Derivation, Replacement
from meshc.discovery import pascal_case
from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import preorder
from meshc.tools.lsp.actions.code_action import PLACEHOLDER, QUICK_FIX, CodeAction, indent_at
from meshc.tools.lsp.actions.nodes import nodes_at, results
from meshc.tools.lsp.features.auto_import import import_edit
from meshc.tools.lsp.projects import View
from meshc.types.constraints.errors import UNWRAP
from meshc.types.environment.declarations import StructInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import TCon, TVar, Type, all_subterms, prune


def quick_fixes(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Yield candidate fixes for a diagnostic, the most likely first."""
    for fix in diagnostic.fixes:
        yield CodeAction(fix.title, QUICK_FIX, fix.edits, diagnostic)
    yield from _suggested_fixes(view, diagnostic)
    for rule in _RULES.get(diagnostic.code, ()):
        yield from rule(view, diagnostic)


def _suggested_fixes(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Yield the replacements that a diagnostic's hints suggest."""
    source_text = view.text[slice(*diagnostic.span)]
    for advice in diagnostic.helps:
        if isinstance(advice, Replacement):
            new = advice.template.replace("{}", source_text)
            if re.fullmatch(r"[\w.\"]+", source_text):
                new = new.replace(f"({source_text}).", f"{source_text}.")
            yield CodeAction(
                f"Replace with `{new}`", QUICK_FIX, [(diagnostic.span, new)], diagnostic
            )
            if advice is UNWRAP:
                yield from _unwrap(view, diagnostic, source_text)


def _unwrap(view: View, diagnostic: Diagnostic, source_text: str) -> Iterator[CodeAction]:
    """Offer to unwrap an Option or a Result with `case`. Only the matching variant will compile."""
    indent = indent_at(view.text, diagnostic.span.start)
    for has, has_none in (("Some(value)", "None"), ("Ok(value)", "Err(_)")):
        arms = f"{indent}  {has} -> value\n{indent}  {has_none} -> {PLACEHOLDER}\n"
        new = f"case {source_text} do\n{arms}{indent}end"
        yield CodeAction("Unwrap with `case`", QUICK_FIX, [(diagnostic.span, new)], diagnostic)


# ---------------------------------------------------------------- unknown names


def _import(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to import the name from each module that exports it."""
    name = view.text[slice(*diagnostic.span)]
    analysis = view.analysis
    for path, module in analysis.scope.paths.items():
        if module == analysis.scope.name or module not in analysis.modules:
            continue
        symbol = analysis.meanings.resolve_import(module, name)
        if symbol is not None:
            edit = import_edit(analysis, path, name)
            yield CodeAction(f"Import `{name}` from `{path}`", QUICK_FIX, [edit], diagnostic)
            for qualifier, imported in analysis.scope.qualifiers.items():
                if imported == module:
                    edit = diagnostic.span, f"{qualifier}.{name}"
                    yield CodeAction(f"Write `{edit[1]}`", QUICK_FIX, [edit], diagnostic)


def _write_function(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to create a stub for an undefined function, after the calling function."""
    nodes = nodes_at(view.analysis, diagnostic.span)
    call = next(
        (n for n in nodes if isinstance(n, tree.Call) and n.callee.span == diagnostic.span), None
    )
    if call is None or not isinstance(call.callee, tree.Name) or call.callee.name[:1].isupper():
        return
    params = _parameters(view, call.args)
    around = nodes[-1]
    result_type = _expected_annotation(view, nodes, call)
    arrow = f" -> {result_type}" if result_type else ""
    text = f"\n\nfn {call.callee.name}({params}){arrow} do\n  {PLACEHOLDER}\nend"
    end = around.span.end
    yield CodeAction(
        f"Create function `{call.callee.name}`", QUICK_FIX, [(Span(end, end), text)], diagnostic
    )


def _expected_annotation(view: View, nodes: list[tree.Node], call: tree.Call) -> str | None:
    """Return the annotation that specifies the expected type of a call, if any."""
    for node in nodes:
        if isinstance(node, tree.Let) and node.value is call and node.annotation is not None:
            return view.text[slice(*node.annotation.span)]
        if isinstance(node, tree.FunctionDef):
            if node.result is None or call not in results(node.clause.body):
                return None
            return view.text[slice(*node.result.span)]
    return None


def _parameters(view: View, args: tuple[tree.Expr, ...]) -> str:
    """Return annotated parameters for `args`, reusing the names of those that are variables."""
    names: list[str] = []
    for at, arg in enumerate(args):
        name = (
            arg.name
            if isinstance(arg, tree.Name) and arg.name[:1].islower()
            else "abcdefgh"[at % 8]
        )
        names.append(name if name not in names else f"{name}{at}")
    types = [written_type(view.analysis.typed.types.get(arg)) for arg in args]
    return ", ".join(f"{n} :: {t}" if t else n for n, t in zip(names, types, strict=True))


def written_type(type_: Type | None) -> str | None:
    """Format a type as an annotation, or return None if it is not fully inferred."""
    if type_ is None:
        return None
    for part in all_subterms([type_]):
        if isinstance(part, TVar) or (isinstance(part, TCon) and part.built_in == "<error>"):
            return None
    return re.sub(r"\b(?:[A-Z]\w*\.)+(?=[A-Z])", "", show(type_))


def _write_handler(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to create a stub for an undefined service handler."""
    nodes = nodes_at(view.analysis, diagnostic.span)
    call = next((n for n in nodes if isinstance(n, tree.Call)), None)
    if call is None or not isinstance(call.callee, tree.Field):
        return
    owner = call.callee.object
    services = [i for i in view.analysis.module.tree.items if isinstance(i, tree.ServiceDef)]
    service = next(
        (s for s in services if isinstance(owner, tree.Name) and s.name == owner.name), None
    )
    if service is None:
        return
    first = 0 if view.analysis.typed.interface.services[service.name].is_keyless else 1
    if len(call.args) < first or (not service.has_start and call.callee.name == "start"):
        return
    name = pascal_case(call.callee.name)
    params = _parameters(view, call.args[first:])
    reply_type = _expected_annotation(view, nodes, call)
    result = f" :: {reply_type}" if reply_type else ""
    text = f"\n  call {name}({params}){result} do |state|\n    (state, {PLACEHOLDER})\n  end\n"
    end = service.span.end - len("end")
    yield CodeAction(f"Create handler `{name}`", QUICK_FIX, [(Span(end, end), text)], diagnostic)


# ---------------------------------------------------------------- incomplete declarations


def _write_methods(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to add stubs for the required methods that an impl is missing."""
    analysis = view.analysis
    for impl in analysis.typed.interface.impls:
        if impl.header != diagnostic.span:
            continue
        methods = []
        for method in impl.trait.methods.values():
            if not method.required or method.name in impl.methods:
                continue
            params = ["self"] if method.has_self else []
            params += [f"arg{at}" for at in range(1, len(method.type.params) - len(params) + 1)]
            result = written_type(method.type.result)
            arrow = f" -> {result}" if result else ""
            methods.append(
                f"  fn {method.name}({', '.join(params)}){arrow} do\n    {PLACEHOLDER}\n  end\n"
            )
        end = impl.definition.span.end - len("end")
        text = "\n".join(methods)
        if view.text[view.text.rfind("\n", 0, end) + 1 : end].strip():
            text = "\n" + text
        yield CodeAction("Add the missing methods", QUICK_FIX, [(Span(end, end), text)], diagnostic)


_ZEROS = {
    "Int": "0",
    "Float": "0.0",
    "String": '""',
    "Bool": "false",
    "List": "[]",
    "Map": "%{}",
    "Option": "None",
}


def _write_fields(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to add the missing fields to a struct literal."""
    analysis = view.analysis
    literal = next(
        (n for n in nodes_at(analysis, diagnostic.span) if isinstance(n, tree.StructLiteral)), None
    )
    if literal is None:
        return
    info = analysis.meanings.type_info(analysis.typed.types.get(literal))
    if not isinstance(info, StructInfo):
        return
    provided_names = {field.name for field in literal.fields}.union(info.defaults)
    missing = []
    for name, type_ in info.fields.items():
        if name not in provided_names:
            head = prune(type_)
            zero = _ZEROS.get(head.built_in, PLACEHOLDER) if isinstance(head, TCon) else PLACEHOLDER
            missing.append(f"{name}: {zero}")
    at = literal.fields[-1].span.end if literal.fields else literal.span.end - 1
    before = ", " if literal.fields else " "
    after = "" if literal.fields else " "
    edit = (Span(at, at), before + ", ".join(missing) + after)
    yield CodeAction("Add the missing fields", QUICK_FIX, [edit], diagnostic)


def _add_pub(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to add `pub` to a private definition in another file."""
    name = view.text[slice(*diagnostic.span)]
    for analysis in view.project.workspace.analyses().values():
        for item in analysis.module.tree.items:
            is_private = getattr(item, "public", None) is False
            if getattr(item, "name", None) == name and is_private and analysis is not view.analysis:
                # `pub` follows the decorators, and precedes the keyword before the name.
                words = analysis.names.words
                start = words.starts[words.before(cast(Any, item).name_span.start)]
                edit = (Span(start, start), "pub ")
                title = f"Add `pub` to `{name}` in `{analysis.module.path_name}`"
                yield CodeAction(
                    title, QUICK_FIX, [], diagnostic, {analysis.module.relative: [edit]}
                )


def _add_step(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to turn a function into a step, for each one between a workflow and its effect."""
    for label in diagnostic.labels:
        source = label.source or diagnostic.source
        for analysis in view.project.workspace.analyses().values():
            for function in analysis.typed.functions if analysis.source.path == source.path else ():
                start, end = function.clauses[0].span.start, function.clauses[-1].span.end
                if start <= label.span.start < end and not function.kind:
                    edit = (Span(start, start), "@step ")
                    title = f"Add `@step` to `{function.name}`"
                    yield CodeAction(
                        title, QUICK_FIX, [], diagnostic, {analysis.module.relative: [edit]}
                    )


def _derive(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to derive a missing trait for a type defined in this file."""
    advice = next((line for line in diagnostic.helps if isinstance(line, Derivation)), None)
    if advice is None:
        return
    trait = advice.trait
    for item in view.analysis.module.tree.items:
        if not isinstance(item, tree.StructDef | tree.SumDef):
            continue
        if item.name != advice.type_name or trait in (item.deriving or ()):
            continue
        traits = list(advice.clause or (*(item.deriving or ()), trait))
        if trait == "Ord" and "Eq" not in traits:
            traits.insert(0, "Eq")
        start = view.text.rfind("deriving", item.span.start, item.span.end)
        clause = f"deriving({', '.join(traits)})"
        edit = (Span(start, item.span.end), clause)
        if item.deriving is None:
            edit = (Span(item.span.end, item.span.end), f" {clause}")
        yield CodeAction(f"Derive `{trait}` for `{item.name}`", QUICK_FIX, [edit], diagnostic)


def _remove_arm(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to remove an unreachable arm."""
    nodes = nodes_at(view.analysis, diagnostic.span)
    arm = next((n for n in nodes if isinstance(n, tree.Arm)), None)
    if arm is not None:
        yield CodeAction(
            "Remove this arm", QUICK_FIX, [(whole_lines(view.text, arm.span), "")], diagnostic
        )


def whole_lines(text: str, span: Span) -> Span:
    """Extend a span to whole lines, if those lines contain nothing else."""
    start = text.rfind("\n", 0, span.start) + 1
    end = text.find("\n", span.end)
    end = len(text) if end < 0 else end
    if text[start : span.start].strip() or text[span.end : end].strip():
        return span
    return Span(start, min(end + 1, len(text)))


def _handle_message(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    """Offer to add a `receive` arm for an unhandled message. The arm continues the actor's loop."""
    name = view.text[slice(*diagnostic.span)]
    for item in view.analysis.module.tree.items:
        if not isinstance(item, tree.ActorDef):
            continue
        receive = next((n for n in preorder(item) if isinstance(n, tree.Receive)), None)
        if (
            receive is None
            or not receive.arms
            or all(r.span != receive.span for r in diagnostic.labels)
        ):
            continue
        ref = next(
            (
                r
                for n, r in view.analysis.typed.refs.items()
                if getattr(r, "name", "") == name and hasattr(r, "tag")
            ),
            None,
        )
        count = getattr(ref, "arity", 0)
        pattern = f"{name}({', '.join('_' * count)})" if count else name
        again = ", ".join(p.pattern.name for p in item.params if isinstance(p.pattern, tree.PName))
        last = receive.arms[-1]
        indent = indent_at(view.text, receive.arms[0].span.start)
        text = f"\n{indent}{pattern} -> {item.name}({again})"
        edit = (Span(last.span.end, last.span.end), text)
        yield CodeAction(f"Handle `{name}` in `{item.name}`", QUICK_FIX, [edit], diagnostic)


def _remove_import(view: View, diagnostic: Diagnostic) -> Iterator[CodeAction]:
    edits = import_removals(view, [diagnostic.span])
    if edits:
        yield CodeAction("Remove this import", QUICK_FIX, edits, diagnostic)


def import_removals(view: View, unused: list[Span]) -> list[tuple[Span, str]]:
    """Return the edits that remove the `unused` names or modules from the imports.

    Spans outside the imports are ignored.
    """
    edits: list[tuple[Span, str]] = []
    for item in view.analysis.module.tree.items:
        if not isinstance(item, tree.Import):
            continue
        names = item.names or ()
        left = [name for name, span in names if span not in unused]
        if item.path_span in unused or (names and not left):
            edits.append((whole_lines(view.text, item.span), ""))
        elif len(left) < len(names):
            listed = Span(names[0][1].start, names[-1][1].end)
            edits.append((listed, ", ".join(left)))
    return edits


_Rule = Callable[[View, Diagnostic], Iterator[CodeAction]]
_RULES: dict[str, tuple[_Rule, ...]] = {
    "E0004": (_import, _write_function, _write_handler),
    "E0045": (_import,),
    "E0010": (_import,),
    "E0007": (_write_methods,),
    "E0035": (_add_pub,),
    "E0006": (_derive,),
    "E0009": (_write_fields,),
    "E0082": (_add_step,),
    "W0001": (_remove_arm,),
    "H0001": (_remove_import,),
    "H0002": (_handle_message,),
}
