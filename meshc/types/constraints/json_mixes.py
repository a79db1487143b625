"""Values that mix Json and String where no annotation chooses between them.

Encoding embeds a Json and quotes a String, and neither is right for a value that may be both. Text
becomes Json only where the type `Json` is written, or where it is valid by construction.

A written `Json` is `DECLARED_JSON`. `infer` drops that mark from the type of an expression, so it
does not spread to the places that a value moves to. The join of a Json and a later String is a
`mixed_text`: a String that records both origins and does not implement `ToJson` (E0068). An
inferred result type, or a type argument that the call only reads, is widened in the same way
(`meshc.types.resolution.json_arguments`). An unannotated parameter in such a join gets the bound
`JsonOrText`, which leaves the choice to each call.
"""

from collections.abc import Callable, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.records import dataclass
from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements, results_of
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import JSON_REMEDIES, Context, Obligation
from meshc.types.environment.refs import VariantRef, library_name, target_of
from meshc.types.terms.subtypes import is_mixed, mixed_text
from meshc.types.terms.term import (
    JSON,
    STRING,
    TCon,
    TFun,
    TVar,
    Type,
    children,
    fits_anything,
    prune,
)
from meshc.types.terms.unify import Failure
lazy from meshrt.values.json.validate import is_valid

# The prefixes of the encoders' names. `JSON.encode` is missing, because it returns any text.
_ENCODERS = ("Json.encode", "JSON.encode_", "Json.pretty", "JSON.pretty")


@dataclass(eq=False)
class JsonOrText(Obligation):
    """Constraint that `variable` is Json, or else a String that is mixed with Json.

    It keeps a function generic in a parameter that only shares a place with a Json. The result of
    a call can then be encoded if the argument is a Json, and used as text in any case.
    """

    variable: TVar

    def reason(self) -> str:
        return "the value is used as Json here"

    def map_types(self, change: Callable[[Type], Type]) -> JsonOrText:
        variable = change(self.variable)
        assert isinstance(variable, TVar)
        return JsonOrText(variable, origin=self.origin)

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        return f"{subject}: Json or String"

    def attach(self, cx: Context, variable: TVar, span: Span) -> None:
        self.variable = variable
        if not is_json_or_text(variable):
            super().attach(cx, variable, span)

    def settle(self, cx: Context, type_: Type, span: Span) -> None:
        if type_ == STRING:
            if not is_mixed(type_):
                use = self.call_site_label(cx.source) or Label(span, "")
                self.variable.ref = mixed_text(
                    (use.source or cx.source, use.span), (cx.source, span)
                )
                # The other bounds were checked against a plain String.
                if any(getattr(b, "trait", None) == "ToJson" for b in self.variable.bounds or ()):
                    report_encoded_mix(cx, self.variable.ref, span, None)
        elif type_ != JSON and not fits_anything(type_):
            cx.mismatch(Failure("mismatch", JSON, type_), JSON, type_, span, labels=self.labels())


def is_json_or_text(type_: Type) -> bool:
    """Return whether a type is an unbound variable with the bound `JsonOrText`."""
    variable = prune(type_)
    return variable.__class__ is TVar and any(
        isinstance(bound, JsonOrText) for bound in variable.bounds or ()
    )


def infer_as_text(cx: Context, type_: Type, span: Span) -> None:
    """Constrain an unknown type that is used as Json, where any text is acceptable."""
    variable = prune(type_)
    if isinstance(variable, TVar):
        JsonOrText(variable, span=span).attach(cx, variable, span)


def is_valid_json(cx: Context, node: tree.Node) -> bool:
    """Return whether a String expression is a valid literal, or the output of an encoder."""
    if isinstance(node, tree.Call | tree.Pipe):
        return library_name(target_of(cx.refs.get(node.callee))).startswith(_ENCODERS)
    return isinstance(node, tree.String) and is_valid(node.value)


def has_only_valid_json(cx: Context, node: tree.Node | None) -> bool:
    """Return whether each String in the value of `node` is visibly valid JSON, or a literal key."""
    if node is None:
        return False
    pending = [*final_statements(node)]
    seen: set[tree.Node] = set()
    for last in pending:
        if last in seen or isinstance(last, tree.Return) or is_valid_json(cx, last):
            continue
        seen.add(last)
        if _may_hold_text(cx.types.get(last, STRING)):
            parts = _parts(cx, last)
            if parts is None:
                return False
            pending += (statement for part in parts for statement in final_statements(part))
    return True


def _parts(cx: Context, node: tree.Node) -> Sequence[tree.Node] | None:
    """Return the expressions that supply the text in the value of `node`, or None if unknown."""
    if isinstance(node, tree.List | tree.Tuple):
        return node.items
    if isinstance(node, tree.Map):
        keys = [key for key, _ in node.entries if not isinstance(key, tree.String)]
        return [*keys, *(value for _, value in node.entries)]
    if isinstance(node, tree.Closure) and not any(clause.params for clause in node.clauses):
        return [result for clause in node.clauses for result in results_of(clause.body)]
    if isinstance(node, tree.Call) and isinstance(cx.refs.get(node.callee), VariantRef):
        return [*node.args, *(keyword.value for keyword in node.keywords)]
    if isinstance(node, tree.Name):
        is_function = isinstance(prune(cx.types[node]), TFun)
        if isinstance(cx.refs.get(node), VariantRef) and not is_function:
            return []
        value = cx.origins.value_of(node)
        # A variable that holds a literal represents any text, but an encoder's result is JSON.
        return [] if isinstance(value, tree.Call | tree.Pipe) and is_valid_json(cx, value) else None
    return None


def _may_hold_text(type_: Type) -> bool:
    part = prune(type_)
    if isinstance(part, TFun) and part.params:
        # Its callers may pass text.
        return True
    return part == STRING or isinstance(part, TVar) or any(map(_may_hold_text, children(part)))


def report_encoded_mix(cx: Context, mix: TCon, span: Span, origin: Label | None) -> None:
    """Report that the value at `span`, which has a `mixed_text` type, is encoded (E0068)."""
    texts = ("it may be this Json, which is embedded", "it may be this String, which is quoted")
    labels = [
        Label(place, text, None if source.path == cx.source.path else source)
        for (source, place), text in zip(mix.mixed_at, texts, strict=True)
    ]
    cx.error(
        "E0068",
        "cannot encode a value that mixes Json and String",
        span,
        label="this value is encoded",
        labels=[*labels, origin] if origin is not None else labels,
        helps=JSON_REMEDIES,
    )
