"""Iterable types and their item types.

`item_type` is the single definition, used by `for` loops and by the standard library's
`Iterable<T>` bounds (`Iter.map`, `List.collect`). Its run-time counterpart is Python iteration
(`meshrt.values.collections.iter.cursor_of`).
"""

from collections.abc import Callable

from meshc.records import dataclass
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import expect_coercible
from meshc.types.constraints.impl_lookup import associated_type, impl_with, instance
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.constraints.traits import require
from meshc.types.environment.refs import Dictionary
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, INT, TCon, TTuple, TVar, Type, fits_anything

ITERATION = ("Iterable", "Iterator")
_OF_ONE_TYPE = frozenset({"List", "Set", "Queue", "Iter"})


def item_type(cx: Context, type_: Type, span: Span, *, by_class: bool = False) -> Type | None:
    """Return the item type of a known, pruned type, or None if the type is not iterable.

    The items of a map are key-value pairs. A type that cannot use its impl is reported at `span`.
    """
    if fits_anything(type_):
        return ERROR
    impls = [impl for trait in ITERATION if (impl := impl_with(cx, trait, type_, ()))]
    for impl in impls:
        require(cx, type_, impl.trait.key, span, by_class=by_class)
    if impls:
        return associated_type(cx, impls[0], instance(cx, impls[0], type_, impls[0].header), "Item")
    if not isinstance(type_, TCon) or type_.module is not None:
        return None
    if type_.built_in in _OF_ONE_TYPE:
        return type_.args[0] if type_.args else cx.fresh()
    if type_.built_in == "Map":
        return TTuple(type_.args or (cx.fresh(), cx.fresh()))
    if type_.built_in == "Range":
        return INT
    return cx.fresh() if type_.built_in == "Ptr" else None


@dataclass(eq=False)
class ItemBound(Obligation):
    """Constraint that a type is iterable, with items of type `item`.

    `is_written` is set on the bound of a `where` clause, which a `for` loop can rely on.
    """

    item: Type
    is_written: bool = False

    def dictionary(self, variable: TVar) -> Dictionary | None:
        return None if self.by_class else Dictionary("Iterable", variable)

    def reason(self) -> str:
        return "it is iterated over here"

    def map_types(self, change: Callable[[Type], Type]) -> ItemBound:
        bound = ItemBound(change(self.item), origin=self.origin)
        bound.is_written, bound.by_class = self.is_written, self.by_class
        return bound

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        return f"{subject}: Iterable<{show(self.item)}>"

    def types(self) -> tuple[Type, ...]:
        return (self.item,)

    def settle(self, cx: Context, type_: Type, span: Span) -> None:
        at = self.span or span
        item = item_type(cx, type_, at, by_class=self.by_class)
        if item is None:
            cx.error(
                "E0001",
                f"expected an iterator or a collection, found {show(type_)}",
                at,
                label=f"{show(type_)} is not iterable",
                labels=self.labels(),
            )
            cx.unify(self.item, ERROR, at)
            return
        text = "its items have type {found}, expected {expected}"
        expect_coercible(cx, self.item, item, at, text, self.labels(), [])

    def attach(self, cx: Context, variable: TVar, span: Span) -> None:
        for bound in variable.bounds or ():
            if isinstance(bound, ItemBound):
                bound.is_written |= self.is_written
                bound.by_class |= self.by_class
                text = "the items must have type {found} here, but {expected} elsewhere"
                cx.expect(bound.item, self.item, self.span or span, text, helps=[])
                return
        super().attach(cx, variable, span)
