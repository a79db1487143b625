"""Dispatch to a match arm by an arm number stored in a local."""

from meshc.lower.core import Lowerer, Statements

MAX_ELIF_CHAIN = 150
"""The functions of one module that tail-call each other in a cycle.

Limit (language, functions): The calls use stack space, like any other recursion.

This is the length of the longest `elif` chain in generated code. Each `elif` adds a nesting level,
and Python's compiler fails at a depth of about 1,000.
"""

# With at least this many cases, a dict lookup or binary search is faster than an `elif` chain.
MIN_TABLE_CASES = 9


def chain(
    f: Lowerer, name: str, bodies: list[tuple[int, Statements]], orelse: Statements
) -> Statements:
    """Return an `elif` chain that runs the body whose number is in `name`, or else `orelse`."""
    for number, body in reversed(bodies):
        test = f.py.compare(f.py.name(name), "==", f.py.constant(number))
        orelse = [f.py.if_(test, body, orelse)]
    return orelse


def binary_dispatch(f: Lowerer, name: str, bodies: list[tuple[int, Statements]]) -> Statements:
    """Return a binary search that runs the body whose number is in `name`.

    `bodies` must be sorted by number and must include the number in `name`.
    """
    if len(bodies) < MIN_TABLE_CASES:
        return chain(f, name, bodies[:-1], bodies[-1][1])
    half = len(bodies) // 2
    test = f.py.compare(f.py.name(name), "<", f.py.constant(bodies[half][0]))
    return [
        f.py.if_(
            test, binary_dispatch(f, name, bodies[:half]), binary_dispatch(f, name, bodies[half:])
        )
    ]


def run_chosen(f: Lowerer, arm: str, bodies: list[Statements], otherwise: Statements) -> Statements:
    """Return code that runs the body whose one-based number is in `arm`, or `otherwise` for zero.

    Pass an empty `otherwise` if an arm is always chosen.
    """
    chosen = binary_dispatch(f, arm, list(enumerate(bodies, 1))) if bodies else []
    if not otherwise:
        return chosen
    return [f.py.if_(f.py.compare(f.py.name(arm), "==", f.py.constant(0)), otherwise, chosen)]
