"""The `decimal` context that an import or the set-up function configures.

A context belongs to one thread or task, but steps run in others. Those start with a copy of
`decimal.DefaultContext`.
"""

import sys
lazy import decimal
lazy from typing import Any, Final

# The documented values of `decimal.DefaultContext`.
_DEFAULTS: Final[dict[str, Any]] = {
    "prec": 28,
    "rounding": "ROUND_HALF_EVEN",
    "Emin": -999999,
    "Emax": 999999,
    "capitals": 1,
    "clamp": 0,
    "traps": {"DivisionByZero", "InvalidOperation", "Overflow"},
}


class SharedDecimalChanges:
    """A context manager that makes its block's changes of the current context the defaults."""

    def __enter__(self) -> None:
        self._before = _settings()

    def __exit__(self, *_failure: object) -> None:
        for name, value in _settings().items():
            if value != self._before[name]:
                setattr(decimal.DefaultContext, name, getattr(decimal.getcontext(), name))


def _settings() -> dict[str, Any]:
    # Most programs never import `decimal`, which takes milliseconds.
    if not hasattr(decimal := sys.modules.get("decimal"), "getcontext"):
        return _DEFAULTS
    context = decimal.getcontext()  # type: ignore[union-attr]
    traps = {signal.__name__ for signal, is_trapped in context.traps.items() if is_trapped}
    return {name: getattr(context, name) for name in _DEFAULTS} | {"traps": traps}
