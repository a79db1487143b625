"""Builds of a program that define the same types differently."""

from collections.abc import Callable, Collection, Iterator
from typing import Any

import pytest

from meshc.effects import analyse
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import generate
from meshc.source import Source
from meshc.syntax import parse
from meshc.types import infer
from meshrt.values import TYPES

Build = Callable[..., Any]

OLD = """
struct Item do name :: String end
type Plan do Free end
struct Cart do
  items :: List<Item>
  plan :: Plan = Free
end
fn value() = Cart { items: [Item { name: "tea" }] }
"""
# `Coupon` does not exist in the old build.
OUTER_FIELDS = OLD.replace(
    "  plan ::", "  coupons :: Set<Coupon> = Set.from_list([Coupon { off: 5 }])\n  plan ::"
) + ("struct Coupon do off :: Int end")
INNER_FIELD = OLD.replace("name :: String", "name :: String\n count :: Int = 1")
RETYPED = OLD.replace("Plan = Free", "Int = 0")
NEW_VARIANT = OLD.replace("do Free", "do Free\n Paid").replace("= Free", "= Paid")
REQUIRED_FIELD = OLD.replace("  plan ::", "  id :: Int\n  plan ::").replace(
    "Cart {", "Cart { id: 1,"
)


@pytest.fixture
def build() -> Iterator[Build]:
    """Provide a function that replaces the types of the previous build, and returns `value()`.

    Its second argument names the optimization passes to disable.
    """
    before = dict(TYPES)

    def restore() -> None:
        for name in [name for name in TYPES if name.startswith("Skew.") and name not in before]:
            del TYPES[name]

    def load(text: str, disabled: Collection[str] = ()) -> Any:
        restore()
        source = Source("skew.mpl", text.replace("fn value", "pub fn value"))
        module, problems = parse(source)
        typed, findings = infer(ModuleScope("Skew", source, module, entry=True), {})
        assert problems == findings == []
        names: dict[str, Any] = {}
        effects = analyse([typed])
        effects.decodes_terms = True
        exec(compile(generate(typed, effects, disabled), "skew.mpl", "exec"), names)
        return names["value"]()

    yield load
    restore()
