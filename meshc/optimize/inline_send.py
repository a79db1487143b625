"""Inlining of `send` in loops that never suspend.

Such a loop usually finds its earlier messages still in the receiver's mailbox, and can append to it
without a call:

    target.send(n)              if target.mailbox and FAST_SEND:
                                    target.mailbox.append(n)
                                else:
                                    target.send(n)

A process with a non-empty mailbox is not waiting for a message, and no other process runs between
the test and the `append`. The mailbox of a remote pid is always empty. `FAST_SEND` is empty, and
thus false, while sends are intercepted or debugged.
"""

import ast

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.facts import Sending
from meshc.lower.pyast.queries import contains_yield
from meshc.lower.pyast.rewriting import contains, replace


def inline_sends(module: ModuleContext, body: Statements) -> None:
    """Inline the sends in the non-suspending loops of a module's functions."""
    if module.effects.uses_processes:
        for function in body:
            if isinstance(function, ast.FunctionDef) and contains([function], (Sending,)):
                function.body = _block(
                    module.reopen_function(function), function.body, in_busy_loop=False
                )


def _block(f: Lowerer, body: Statements, *, in_busy_loop: bool) -> Statements:
    out: Statements = []
    for node in body:
        match node:
            case ast.If() | ast.For() | ast.While():
                inside = in_busy_loop if isinstance(node, ast.If) else not contains_yield(node)
                blocks = {
                    name: _block(f, getattr(node, name), in_busy_loop=inside)
                    for name in ("body", "orelse")
                }
                out.append(replace(node, **blocks))
            case ast.Expr(ast.Call(Sending(ast.Name() as pid), [message])) if in_busy_loop:
                before = f.py.move_to(node)
                _send(f, pid, f.spill(message, out, "message"), out)
                f.py.back(before)
            case _:
                out.append(node)
    return out


def _send(f: Lowerer, pid: ast.expr, message: ast.expr, out: Statements) -> None:
    py = f.py
    mailbox = py.attribute(pid, "mailbox")
    has_backlog = py.all_of(
        [mailbox, py.name(f.runtime("meshrt.process.core.process", "FAST_SEND"))]
    )
    sent = py.expression(py.method(pid, "send", [message]))
    out.append(py.if_(has_backlog, [py.change(mailbox, "append", [message])], [sent]))
