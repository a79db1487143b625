"""Run-time checks of implicit conversions, such as from `List<String>` to `List<Json>`.

The type checker describes a conversion as a *plan*, which is one of these tuples. A component that
needs no check has the plan None.

    ("json",)                        a String must be valid JSON
    ("class", qualified name, type)  a Ptr must have this class
    ("items", plan)                  the elements of a list, set or queue
    ("map", key plan, value plan)
    ("tuple", plan, …)
    ("fields", (constructor, position, plan), …)
    ("iterator", plan)               wrap an iterator
    ("function", parameter plan, …, result plan)    wrap a function

Only the last two create a new value, and they never occur inside a container.
"""

from itertools import repeat
lazy from collections.abc import Callable, Generator, Sequence
lazy from typing import Any

from meshrt.values import Panic
from meshrt.values.collections.iter import Iter
from meshrt.values.json.validate import string_to_json

type Plan = tuple[Any, ...] | None

__mesh_preemptible__ = True


def coerce(value: Any, plan: Plan) -> Any:
    """Check `value` as `plan` describes, and return it or its wrapper. Raises Panic."""
    match plan:
        case ("json",):
            string_to_json(value)
        case ("class", qualified_name, type_name):
            if all(f"{c.__module__}.{c.__name__}" != qualified_name for c in type(value).__mro__):
                raise Panic(f"a Ptr that is used as {type_name} holds a value of another type")
        case ("items", item_plan):
            for item in value:
                coerce(item, item_plan)
        case ("map", key_plan, item_plan):
            for key, item in value.pairs():
                coerce(key, key_plan)
                coerce(item, item_plan)
        case ("tuple", *plans):
            _coerce_each(value, plans)
        case ("fields", *fields):
            for constructor, position, field_plan in fields:
                if value.mesh_name == constructor:
                    coerce(getattr(value, value.__match_args__[position]), field_plan)
        case ("iterator", item_plan):
            return Iter(map(coerce, value.cursor, repeat(item_plan)), value.depth + 1)
        case ("function", *plans, result_plan):
            return _wrap(value, plans, result_plan)
    return value


def _coerce_each(values: Sequence[Any], plans: Sequence[Plan]) -> list[Any]:
    """Convert one value for each plan. Further values are dictionary arguments."""
    converted = [coerce(value, plan) for value, plan in zip(values, plans, strict=False)]
    return [*converted, *values[len(plans) :]]


def _wrap(function: Callable[..., Any], plans: Sequence[Plan], result_plan: Plan) -> Any:
    """Return a function that converts its arguments and result, and suspends if `function` does."""
    generator = getattr(function, "generator", None)
    if generator is None:
        return lambda *arguments: coerce(function(*_coerce_each(arguments, plans)), result_plan)

    def suspending(me: Any, *arguments: Any) -> Generator[Any, Any, Any]:
        return coerce((yield from generator(me, *_coerce_each(arguments, plans))), result_plan)

    # This is `Suspending`. Importing it would load Trio in programs without processes.
    wrapper: Any = function.__class__
    return wrapper(suspending)
