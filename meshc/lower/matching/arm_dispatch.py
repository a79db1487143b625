"""Bodies of which one is run, by its number in a local."""

from __future__ import annotations

from meshc.lower.core import Lowerer, Statements

# Each `elif` nests one level deeper for Python's compiler, which gives up at about 1,000.
LONGEST_CHAIN = 150
# From so many tests of one place on, a dict or halving is faster than a chain.
MANY = 9


def chain(
    f: Lowerer, name: str, bodies: list[tuple[int, Statements]], orelse: Statements
) -> Statements:
    """Run the body whose number is in `name`, `orelse` for none of them."""
    for number, body in reversed(bodies):
        test = f.py.compare(f.py.name(name), "==", f.py.constant(number))
        orelse = [f.py.if_(test, body, orelse)]
    return orelse


def binary_dispatch(f: Lowerer, name: str, bodies: list[tuple[int, Statements]]) -> Statements:
    """Run the body whose number is in `name`, where one of them is, by halving. The numbers
    ascend."""
    if len(bodies) < MANY:
        return chain(f, name, bodies[:-1], bodies[-1][1])
    half = len(bodies) // 2
    test = f.py.compare(f.py.name(name), "<", f.py.constant(bodies[half][0]))
    return [
        f.py.if_(
            test, binary_dispatch(f, name, bodies[:half]), binary_dispatch(f, name, bodies[half:])
        )
    ]


def run_chosen(f: Lowerer, arm: str, bodies: list[Statements], otherwise: Statements) -> Statements:
    """Run the body whose number (from 1) is in `arm`, `otherwise` for no number (empty: one
    has been chosen for sure)."""
    chosen = binary_dispatch(f, arm, list(enumerate(bodies, 1))) if bodies else []
    if not otherwise:
        return chosen
    return [f.py.if_(f.py.compare(f.py.name(arm), "==", f.py.constant(0)), otherwise, chosen)]
