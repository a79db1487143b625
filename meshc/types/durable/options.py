"""The options of `@step`, `@workflow` and `@sharded` (E0073 and E0077).

An option is evaluated at compile time. Its value is a literal, integer arithmetic, or a top-level
`let` of the module that is bound to such a value.
"""

import operator
from collections.abc import Sequence
from typing import NamedTuple

from meshc.diagnostics.suggest import did_you_mean
from meshc.syntax import tree
from meshc.syntax.tree.expressions import is_infinity
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import GlobalRef
from meshc.types.resolution.schedules import check_schedule
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, INT, STRING, Type
from meshc.types.typed import OptionValue
from meshrt.system.settings import Words

_MAX_NUMBER = 10**12
"""An integer option of `@step`, `@workflow` or `@sharded`.

Limit (language, at most): The compiler reports E0073.

As milliseconds, this is 31 years, so a deadline stays far within the range of an Int.
"""

ARITHMETIC = {"+": operator.add, "-": operator.sub, "*": operator.mul}


class _Option(NamedTuple):
    """An option. `description` is for errors about its value, and `doc` is for editors."""

    value_class: type
    description: str
    example: str
    doc: str
    minimum: int = 0
    choices: tuple[str, ...] = ()


OPTIONS = {
    "step": {
        "retries": _Option(
            int,
            "a number of retries",
            "5",
            "The number of further attempts after a panic or a timeout. The default is 5.",
        ),
        "timeout": _Option(
            int,
            "a number of milliseconds or `:infinity`",
            "30000",
            "The milliseconds that an attempt may take, or `:infinity`. The default is 600000.",
            1,
        ),
        "concurrency": _Option(
            int,
            "a number of running steps",
            "4",
            "The number of attempts that may run at once in the cluster.",
            1,
        ),
        "rate": _Option(
            int,
            "a whole number of starts",
            "20",
            "The number of attempts that may start per second, or per `period:`, in the cluster.",
            1,
        ),
        "period": _Option(
            int,
            "a number of milliseconds",
            "60000",
            "The milliseconds within which `rate:` attempts may start. The default is 1000.",
            1,
        ),
        "per": _Option(
            int,
            "the name of a parameter",
            "tenant",
            "A `String` or `Int` parameter. `concurrency:` and `rate:` apply to each value.",
        ),
        "total_concurrency": _Option(
            int,
            "a number of running steps",
            "50",
            "With `per:`, the number of attempts that may run at once for all values together.",
            1,
        ),
        "total_rate": _Option(
            int,
            "a whole number of starts",
            "100",
            "With `per:`, the number of attempts that may start per period for all values.",
            1,
        ),
        "on": _Option(
            str,
            "a role in a string",
            '"gpu"',
            "The role that the node must have in `MESH_NODE_ROLES`.",
        ),
        "interruptible": _Option(
            bool,
            "`true` or `false`",
            "true",
            "Whether a cancellation stops the step at once. By default, the step finishes first.",
        ),
    },
    "workflow": {
        "cron": _Option(
            str,
            "a cron expression in a string",
            '"0 14 * * *"',
            "The schedule: minute, hour, day of the month, month and day of the week.",
        ),
        "zone": _Option(
            str,
            "the name of a time zone in a string",
            '"Europe/Berlin"',
            "The time zone of the schedule. The default is UTC.",
        ),
    },
    "sharded": {
        "idle": _Option(
            int,
            "a number of milliseconds",
            "60000",
            "A key stops after one to two such periods without a request. By default, it stays.",
            1,
        ),
        "role": _Option(
            str,
            "a role in a string",
            '"game"',
            "The role that a node must have in `MESH_NODE_ROLES` to host keys.",
        ),
        "unreadable": _Option(
            str,
            '`"keep"` or `"discard"`',
            '"discard"',
            'With `"discard"`, a key whose state this build cannot read starts again from `init`. '
            'The default is `"keep"`.',
            choices=("keep", "discard"),
        ),
    },
}
"""The options of each decorator."""


# The options that need another one, each with its alternatives and the help.
_NEEDS = {
    "zone": (("cron",), 'add the schedule, as in `cron: "0 14 * * *"`'),
    "period": (("rate", "total_rate"), "add the number of starts, as in `rate: 30`"),
    "per": (("concurrency", "rate"), "add the limit for each value, as in `concurrency: 2`"),
    "total_concurrency": (("per",), "without `per:`, write `concurrency:`"),
    "total_rate": (("per",), "without `per:`, write `rate:`"),
}


def check_options(
    cx: Context,
    decorator: tree.Durable,
    params: Sequence[tree.Param] = (),
    types: Sequence[Type] = (),
) -> dict[str, OptionValue]:
    """Report the invalid options of a decorator, and return the values of the others.

    `params` and `types` describe a function's parameters. The value of `per:` is a position.
    """
    allowed = OPTIONS[decorator.kind]
    options: dict[str, tree.FieldInit] = {}
    values: dict[str, OptionValue] = {}
    for option in decorator.options:
        name = option.name
        if name not in allowed:
            _report_unknown(cx, decorator.kind, option)
        elif options.setdefault(name, option) is not option:
            _report_name(cx, option, f"the option `{name}:` is repeated", "remove one of them")
        elif name == "timeout" and is_infinity(option.value):
            values[name] = None
        elif name == "per":
            values[name] = _check_parameter(cx, option, params, types)
        elif (value := _check_value(cx, option, allowed[name])) is not None:
            values[name] = value
    for name, (needed, help_) in _NEEDS.items():
        if name in options and options.keys().isdisjoint(needed):
            listing = " or ".join(f"`{other}:`" for other in needed)
            _report_name(cx, options[name], f"`{name}:` needs {listing}", help_)
    for name in ("on", "role"):
        if name in values and not Words.is_word(str(values[name])):
            help_ = "use 1 to 64 lowercase letters, digits, `_` and `-`"
            span = options[name].value.span
            cx.error(
                "E0073", f"`{name}:` must be a role", span, label="invalid value", helps=[help_]
            )
    if "cron" in values:
        check_schedule(cx, options, str(values["cron"]), str(values.get("zone", "UTC")))
    return values


def _report_name(cx: Context, option: tree.FieldInit, message: str, *helps: str) -> None:
    cx.error("E0073", message, option.name_span, label="not allowed here", helps=helps)


def _report_unknown(cx: Context, kind: str, option: tree.FieldInit) -> None:
    name = option.name
    helps = [f"`{name}:` is an option of `@{other}`" for other in OPTIONS if name in OPTIONS[other]]
    listing = "the options are " + ", ".join(f"`{other}:`" for other in OPTIONS[kind])
    if name == "name":
        value = cx.source.text[slice(*option.value.span)]
        helps = [f"to set the stored name, write `@stored({value})` before `@{kind}`"]
    helps = helps or did_you_mean(name, OPTIONS[kind]) or [listing]
    _report_name(cx, option, f"`@{kind}` has no option `{name}:`", *helps)


def _check_parameter(
    cx: Context, option: tree.FieldInit, params: Sequence[tree.Param], types: Sequence[Type]
) -> int | None:
    """Return the position of the parameter that `per:` names, or None after an error."""
    names = [getattr(param.pattern, "name", "") for param in params]
    name = option.value.name if isinstance(option.value, tree.Name) else None
    if name is None or name not in names:
        message, label = "must be the name of a parameter", "not a parameter of this step"
        helps = did_you_mean(name or "", names) or [
            "pass the value as a parameter of its own, as in `fn send(tenant :: String, …)`"
        ]
    elif not types or types[names.index(name)] in (STRING, INT, ERROR):
        return names.index(name)
    else:
        message = "must name a `String` or an `Int`"
        label = f"this has the type {show(types[names.index(name)])}"
        helps = ["add a parameter with a name or a number that identifies the value"]
    cx.error("E0073", f"`per:` {message}", option.value.span, label=label, helps=helps)
    return None


def _check_value(cx: Context, option: tree.FieldInit, rule: _Option) -> OptionValue:
    """Return the value of an option, or None after an error."""
    value = _constant(cx, option.value, frozenset())
    help_ = f"write `{option.name}: {rule.example}`, for example"
    if value is None and not isinstance(option.value, tree.Float | tree.Atom):
        message, label = "must be a constant", "the compiler cannot evaluate this"
        help_ = "write a literal, or the name of a top-level `let` that is bound to a literal"
    elif type(value) is not rule.value_class or (rule.choices and value not in rule.choices):
        message, label = f"must be {rule.description}", "invalid value"
    elif type(value) is int and value < rule.minimum:
        message, label = f"must be at least {rule.minimum}", f"this is {value}"
    elif type(value) is int and value > _MAX_NUMBER:
        message, label = f"must be at most {_MAX_NUMBER}", f"this is {value}"
    else:
        return value
    cx.error("E0073", f"`{option.name}:` {message}", option.value.span, label=label, helps=[help_])
    return None


def _constant(cx: Context, node: tree.Node, entered: frozenset[str]) -> OptionValue:
    """Return the value of a constant expression, or None. `entered` are the enclosing `let`s."""
    match node:
        case tree.Int(value=value) | tree.String(value=value) | tree.Bool(value=value):
            return value
        case tree.Unary(op="-"):
            operand = _constant(cx, node.operand, entered)
            return -operand if type(operand) is int else None
        case tree.Binary(op=op) if op in ARITHMETIC:
            left, right = (_constant(cx, side, entered) for side in (node.left, node.right))
            return ARITHMETIC[op](left, right) if type(left) is type(right) is int else None
        case tree.Name(name=name) if name not in entered:
            for let in cx.typed.globals:
                if isinstance(let.pattern, tree.PName) and let.pattern.name == name:
                    cx.refs[node] = GlobalRef(cx.scope.name, name)
                    return _constant(cx, let.value, entered | {name})
    return None
