"""The warning for a `let` that is meant as an assignment to an outer variable (W0004).

    if is_new do
      let players = players.append(player)      # shadows the outer `players`
      println("${players.length()} present")
    end
    players                                     # still the old list

The `let` is reported at once if its block never reads it. Otherwise it waits in `cx.shadowing`
until a later statement of an enclosing block reads the outer variable.
"""

from collections.abc import Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.call_graph import mentions
from meshc.types.declarations.declarations import pattern_names
from meshc.types.declarations.local_bindings import local_definition
from meshc.types.environment.scopes import Env, Shadowing
from meshc.types.terms.service_pids import same_shape
from meshc.types.terms.term import NEVER, UNIT, Scheme, TVar, Type, monotype, prune

_LABEL = "this creates a new variable that is local to its block"
_REPEATED = "this is the initial value in every iteration"
_HELP = (
    "variables are immutable: return the new value from the block, or accumulate it with "
    "`List.reduce` or recursion"
)


def check_shadowing(cx: Context, env: Env, statements: Sequence[tree.Statement], at: int) -> None:
    """Check the `let` at `statements[at]`, which has bound its names in its block's scope `env`."""
    let = statements[at]
    assert isinstance(let, tree.Let)
    assert env.parent is not None
    for name in pattern_names(let.pattern):
        if name.startswith("_") or (scope := env.parent.scope_of(name)) is None:
            continue
        if isinstance(let.pattern, tree.PName) and not _reads(statements[at + 1 :], name):
            message = f"`{name}` is never read, and the outer `{name}` is unchanged"
            cx.error("W0004", message, let.pattern.span, label=_LABEL, helps=[_HELP], warning=True)
        elif name in env.names and _may_replace(scope.names[name], env.names[name]):
            old = mentions([let.value]).get((name, None))
            update = Shadowing(name, let.pattern.span, scope, old)
            if env.in_loop and old and _is_empty(local_definition(cx.scope.tree, old)):
                _report(cx, update, old, _REPEATED)
            else:
                cx.shadowing.append(update)


def _may_replace(old: Scheme | Type, new: Scheme | Type) -> bool:
    """Return whether the types allow that a new value is meant for the old variable."""
    old, new = monotype(old), monotype(new)
    return isinstance(new, TVar) or same_shape(old, new)


def _reads(statements: Sequence[tree.Statement], name: str) -> bool:
    """Return whether `name` occurs in `statements`, even where it refers to an inner rebinding."""
    parts = (part for statement in statements for part in descendants(statement))
    return any(isinstance(part, tree.Name) and part.name == name for part in parts)


def _is_empty(node: tree.Node) -> bool:
    """Return whether `node` is the usual initial value of an accumulator."""
    match node:
        case tree.Int() | tree.Float() | tree.String():
            return not node.value
        case tree.List(items=()) | tree.Map(entries=()):
            return True
    return False


def check_later_reads(
    cx: Context, env: Env, node: tree.Node, later: Sequence[tree.Statement]
) -> None:
    """Report each update in a block under `node` whose outer variable `later` reads in `env`."""
    for update in cx.shadowing:
        if _is_inside(update, node) and env.scope_of(update.name) is update.scope:
            reads = mentions([tree.Block(node.span, tuple(later))])
            if read := reads.get((update.name, None)):
                _report(cx, update, read, "this reads the old value")


def check_while(cx: Context, env: Env, loop: tree.While) -> None:
    """Report each update in a `while` loop that its condition or its next iteration would read."""
    check_later_reads(cx, env, loop.body, [loop.condition])
    for update in cx.shadowing:
        if update.old and _is_inside(update, loop) and env.scope_of(update.name) is update.scope:
            _report(cx, update, update.old, _REPEATED)


def close_block(cx: Context, block: tree.Block, type_: Type, *, is_unused: bool) -> None:
    """Forget the updates in a block that returns, or whose value may carry their result."""
    if prune(type_) is NEVER:
        are_lost = isinstance(block.statements[-1], tree.LoopExit)
    else:
        are_lost = is_unused or prune(type_) == UNIT
    if not are_lost:
        cx.shadowing = [update for update in cx.shadowing if not _is_inside(update, block)]


def _is_inside(update: Shadowing, node: tree.Node) -> bool:
    return node.span.start <= update.span.start < node.span.end


def _report(cx: Context, update: Shadowing, read: tree.Node, text: str) -> None:
    cx.error(
        "W0004",
        f"the new value of `{update.name}` is lost at the end of its block",
        update.span,
        label=_LABEL,
        labels=[Label(read.span, text)],
        helps=[_HELP, "if only this block needs the new value, use another name"],
        warning=True,
    )
