"""Lowering of the operations that hold or release the effects of a key's handler.

Only a program with a sharded service gets this code. `meshrt.process.core.held_effects` has the
rules. The client functions of services and `spawn` apply them at run time.

A `send` outside of an actor's body tests whether the running process is a key, or any process holds
effects. If so, it calls `send_held`.
"""

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.builder import LOAD
from meshc.lower.pyast.facts import Sending
from meshrt.library.functions import LibraryFunction
from meshrt.library.releasing import releases_effects

_MODULE = "meshrt.process.core.held_effects"


def _may_run_in_key(f: Lowerer) -> bool:
    """Return whether the code of `f` can run in a key. That of an actor has its own process."""
    is_actor = isinstance(f.unit, tuple) and len(f.unit) == 2
    return f.module.effects.has_keys and not is_actor


def send_or_hold(f: Lowerer, pid: ast.expr, message: ast.expr, out: Statements) -> ast.expr:
    """Lower the delivery of a `send`, which a key holds."""
    py = f.py
    if not _may_run_in_key(f):
        return py.call(Sending(pid, "send", LOAD, **py.place), [message])
    values = [pid, message]
    f.save(values, out)
    sent = py.call(Sending(values[0], "send", LOAD, **py.place), [values[1]])
    held = py.call(f.runtime(_MODULE, "send_held"), values)
    is_key = py.compare(py.attribute(_running(f), "key_pid"), "is not", py.constant(None))
    # The turn of an entity holds a send only if it already has a queue.
    may_hold = py.any_of([is_key, py.name(f.runtime(_MODULE, "HELD"))])
    out.append(py.if_(may_hold, [py.expression(held)], [py.expression(sent)]))
    return py.constant(None)


def _running(f: Lowerer) -> ast.expr:
    """Return the running process, or the null pid in the inline turn of an entity."""
    py = f.py
    if f.suspends:
        return f.process()
    running = py.attribute(py.name(f.runtime("meshrt.process.api", "scheduler")), "running")
    return py.any_of([running, py.name(f.runtime("meshrt.process.api", "NULL_PID"))])


def release_effects(f: Lowerer, operands: list[ast.expr], out: Statements) -> None:
    """Emit the release that precedes a call of Python code, or a request to another node.

    The `operands` may have effects too, so they are replaced with their saved values.
    """
    py = f.py
    if _may_run_in_key(f):
        f.save(operands, out)
        release = py.expression(py.call(f.runtime(_MODULE, "release"), []))
        out.append(py.if_(py.name(f.runtime(_MODULE, "HELD")), [release]))


def releasing_name(f: Lowerer, function: LibraryFunction, name: str) -> str:
    """Return the global `name` of a library function, or that of a wrapper that releases first.

    An actor gets the wrapper too, because it may pass the function to a key.
    """
    if not (f.module.effects.has_keys and releases_effects(function)):
        return name
    py = f.py
    options: list[tuple[str, ast.expr]] = [("suspends", py.constant(function.suspends))]
    wrapper = py.call(f.runtime(_MODULE, "releasing"), [py.name(name)], options)
    constant = module_constant(f, f"releasing {name}", f"releasing_{name}", wrapper)
    assert isinstance(constant, ast.Name)
    return constant.id
