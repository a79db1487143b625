"""Type provenance: secondary labels that show where the types in a mismatch were inferred.

There are two sources, and both are consulted only after a mismatch, so correct programs pay almost
nothing. First, each type variable records the span that bound it (`meshc.types.terms.unify`).
Second, if the mismatched expression is a name, a call or a field access, its definition is found by
searching the AST outwards from the expression.
"""

from bisect import bisect_right
from collections.abc import Iterable, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children, descendants
from meshc.types.environment.functions import Overload
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.refs import FunctionRef, GlobalRef, LocalRef, library_name, target_of
from meshc.types.terms.print import show
from meshc.types.terms.term import TFun, TVar, prune
from meshc.types.terms.unify import Failure, reason
from meshc.types.typed import TypedModule

# More secondary labels than this make a diagnostic hard to read.
_MAX_LABELS = 3


class Origins:
    """Provenance lookup for one module. `typed` holds the inference results so far."""

    def __init__(self, typed: TypedModule, world: GlobalEnv) -> None:
        self._module = typed.tree
        self._types = typed.types
        self._refs = typed.refs
        self._world = world

    def labels(self, failure: Failure, span: Span, rule_labels: Sequence[Label]) -> list[Label]:
        """Return `rule_labels` plus provenance labels for a mismatch at `span`.

        `rule_labels` holds the labels that the typing rule supplied for the expected type.
        """
        labels = list(rule_labels)
        if not labels and failure.expected_because is not None:
            text = f"expected {show(failure.left)} because of this"
            _add(labels, span, Label(failure.expected_because, text))
            _add(labels, span, self._definition(failure.expected_because))
        for label in rule_labels:
            if label.source is None:
                _add(labels, span, self._definition(label.span))
        definition = self._definition(span)
        _add(labels, span, definition)
        if definition is None and failure.found_because is not None:
            text = f"found {show(failure.right)} because of this"
            _add(labels, span, Label(failure.found_because, text))
        return labels

    # ------------------------------------------------------------ definitions

    def _definition(self, span: Span) -> Label | None:
        """Return a label for the definition that determines the type of the expression at
        `span`.
        """
        path = self._path(span)
        if not path or (node := path[-1]).span != span:
            return None
        if isinstance(node, tree.Block) and len(node.statements) == 1:
            node = node.statements[0]
        while isinstance(node, tree.Try):
            node = node.operand
        if isinstance(node, tree.Name):
            return self._of_name(node, path)
        if isinstance(node, tree.Call | tree.Pipe):
            return self._of_function(node.callee)
        return self._of_field(node) if isinstance(node, tree.Field) else None

    def expression(self, span: Span) -> tree.Node | None:
        """Return the innermost node whose span is exactly `span`, or None."""
        path = self._path(span)
        return path[-1] if path and path[-1].span == span else None

    def operation(self, span: Span) -> tree.Node:
        """Return the node that has the expression at `span` as an operand, or its statement."""
        path = [self._module, *self._path(span)]
        is_statement = len(path) < 2 or isinstance(path[-2], tree.Block | tree.Module)
        return path[-1] if is_statement else path[-2]

    def value_of(self, node: tree.Name) -> tree.Expr | None:
        """Return the value of the unannotated `let` that binds only this name, or None."""
        label = self._of_name(node, self._path(node.span))
        if label is None:
            return None
        for outer in reversed(self._path(label.span)):
            if isinstance(outer, tree.Let) and outer.value.span == label.span:
                pattern = outer.pattern
                is_binder = isinstance(pattern, tree.PName) and pattern.name == node.name
                return outer.value if is_binder else None
        return None

    def subject_of(self, pattern: tree.Pattern) -> tree.Expr | None:
        """Return the value that the whole `pattern` of a `case` arm or a `let` matches, or None."""
        match self._path(pattern.span):
            case [*_, tree.Case(subject=value), tree.Arm(), _] | [*_, tree.Let(value=value), _]:
                return value
        return None

    def library_callee(self, node: tree.Node | None) -> str:
        """Return the name of the library function that `node` calls, or "" if there is none."""
        if not isinstance(node, tree.Call | tree.Pipe):
            return ""
        return library_name(target_of(self._refs.get(node.callee)))

    def _path(self, span: Span) -> list[tree.Node]:
        """Return all nodes that contain `span`, outermost first."""
        items = self._module.items
        at = bisect_right(items, span.start, key=lambda item: item.span.start) - 1
        path: list[tree.Node] = []
        node: tree.Node | None = items[at] if at >= 0 else None
        while node is not None and _within(span, node.span):
            path.append(node)
            node = next((child for child in children(node) if _within(span, child.span)), None)
        return path

    def _of_name(self, node: tree.Name, path: Sequence[tree.Node]) -> Label | None:
        ref = self._refs.get(node)
        if isinstance(ref, LocalRef):
            for inner, outer in zip(reversed(path), reversed(path[:-1]), strict=False):
                label = self._bound_in(outer, inner, node.name)
                if label is not None:
                    return label
        elif isinstance(ref, GlobalRef):
            return self._bound_by(self._module.items, node.name)
        return None

    def _bound_in(self, outer: tree.Node, inner: tree.Node, name: str) -> Label | None:
        """Return a label for the binding of `name` that `outer` provides to its child `inner`."""
        if isinstance(outer, tree.Block):
            at = next(i for i, statement in enumerate(outer.statements) if statement is inner)
            return self._bound_by(outer.statements[:at], name)
        if isinstance(outer, tree.Arm):
            return self._bound_by_pattern(outer.pattern, name)
        if isinstance(outer, tree.Clause | tree.ActorDef | tree.SupervisorDef | tree.Handler):
            for param in outer.params:
                label = self._bound_by_pattern(param.pattern, name)
                if label is not None and param.annotation is not None:
                    return self._label(param.annotation.span, param.pattern, name, "is declared as")
                if label is not None:
                    return label
        if isinstance(outer, tree.For) and outer.pattern is not None:
            return self._bound_by_pattern(outer.pattern, name)
        if isinstance(outer, tree.For) and name in outer.names:
            return Label(outer.iterable.span, f"`{name}` is an element of this")
        return None

    def _bound_by(self, statements: Iterable[tree.Statement], name: str) -> Label | None:
        """Return a label for the last binding of `name` in `statements`, or None."""
        for statement in reversed(tuple(statements)):
            if not isinstance(statement, tree.Let):
                continue
            label = self._bound_by_pattern(statement.pattern, name)
            if label is None:
                continue
            if not isinstance(statement.pattern, tree.PName):
                return label
            if statement.annotation is not None:
                return self._label(
                    statement.annotation.span, statement.pattern, name, "is declared as"
                )
            value = statement.value
            if isinstance(value, tree.Name | tree.Closure):
                return label
            return self._label(value.span, statement.pattern, name)
        return None

    def _bound_by_pattern(self, pattern: tree.Pattern, name: str) -> Label | None:
        for node in descendants(pattern):
            if isinstance(node, tree.PName) and node.name == name:
                because = reason(self._types.get(node))
                return self._label(because or node.span, node, name)
            if isinstance(node, tree.PAs) and node.name == name:
                return self._label(node.name_span, node, name)
        return None

    def _label(self, span: Span, binder: tree.Node, name: str, verb: str = "") -> Label | None:
        type_ = self._types.get(binder)
        if type_ is None or isinstance(prune(type_), TVar):
            return None
        if verb:
            return Label(span, f"`{name}` {verb} {show(type_)} here")
        if span == binder.span or isinstance(binder, tree.PAs):
            return Label(span, f"`{name}` has type {show(type_)} here")
        return Label(span, f"`{name}` is {show(type_)} because of this")

    def _of_function(self, callee: tree.Expr) -> Label | None:
        overload = overload_of(self._world, self._refs.get(callee))
        if overload is None:
            return None
        first = overload.clauses[0]
        if first.result is not None:
            text = f"`{first.name}` is declared to return this"
            return Label(first.result.span, text, overload.source)
        if overload.because and overload.because[-1] is not None:
            return Label(overload.because[-1], f"`{first.name}` returns this", overload.source)
        return None

    def _of_field(self, node: tree.Field) -> Label | None:
        info = self._world.struct(self._types.get(node.object))
        if info is None or node.name not in info.spans:
            return None
        return Label(info.spans[node.name], f"field `{node.name}` is declared here", info.source)


def overload_of(world: GlobalEnv, ref: object) -> Overload | None:
    """Return the declaration of the project function that `ref` refers to, or None."""
    if not isinstance(ref, FunctionRef):
        return None
    interface = world.modules.get(ref.module)
    functions = interface.functions.get(ref.name) if interface is not None else None
    return functions.overloads.get(ref.arity) if functions is not None else None


def reasons(type_: TFun) -> tuple[Span | None, ...]:
    """Return the spans that determined each parameter type and the result type of a function."""
    return tuple(reason(part) for part in (*type_.params, type_.result))


def _within(span: Span, outer: Span) -> bool:
    return outer.start <= span.start and span.end <= outer.end


def _add(labels: list[Label], span: Span, label: Label | None) -> None:
    """Append `label`, unless its span is already shown or the limit is reached."""
    if label is None or len(labels) >= _MAX_LABELS:
        return
    if label.source is None and _within(span, label.span):
        return
    if all(label.span != other.span or label.source is not other.source for other in labels):
        labels.append(label)
