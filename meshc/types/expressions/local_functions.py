"""Type inference for local functions, which are defined inside blocks.

A local function is in scope from its definition onwards, including in its own body. Adjacent
functions form a *run*. Within a run, an otherwise undefined name can refer to a later function,
which allows mutual recursion. A run is inferred in dependency order, like the functions of a
module.
"""

from meshc.syntax import tree
from meshc.types.constraints.signature_uses import complete_uses, is_declared
from meshc.types.constraints.simplification import simplify_bounds
from meshc.types.constraints.solver import Context
from meshc.types.declarations.call_graph import Definitions, mentions, strongly_connected_components
from meshc.types.dictionaries.passing import local_function
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import Ref
from meshc.types.environment.scopes import Env, Frame
from meshc.types.expressions.functions import (
    declare_signature,
    function_frame,
    infer_bodies,
)
from meshc.types.expressions.receive_loops import check_receive_loops, local_ref
from meshc.types.expressions.type_parameters import check_type_parameters
from meshc.types.resolution.function_mailboxes import (
    close_local_mailboxes,
    generalise_function,
    settle_references,
)
from meshc.types.resolution.names import global_value
from meshc.types.terms.term import RECEIVES, UNIT, Scheme, TFun, Type
from meshc.types.typed import Function

Clauses = tuple[tree.FunctionDef, ...]


def infer_local_run(cx: Context, env: Env, node: tree.FunctionDef, hint: Type | None) -> Type:
    """Infer a whole run if `node` is its first clause. Do nothing for any other clause."""
    run = cx.local_runs.get(node)
    if run is None:
        return UNIT
    types: dict[int, Scheme | Type] = {}
    for group in strongly_connected_components(_dependencies(cx, env, run)):
        _infer_together(cx, env, run, group, types)
    for at, clauses in enumerate(run):
        env.define(clauses[0].name, len(clauses[0].clause.params), types[at])
    return UNIT


def _dependencies(cx: Context, env: Env, run: list[Clauses]) -> list[list[int]]:
    """Return the dependency graph of a run.

    A function depends on a later one only if the name is not already in scope.
    """
    definitions = Definitions()
    for at, clauses in enumerate(run):
        definitions.add(clauses[0].name, at, len(clauses[0].clause.params))
    return [
        sorted(
            other
            for other in definitions.referenced_numbers(mentions([d.clause for d in clauses]))
            if other <= at or _is_free(cx, env, run[other][0].name)
        )
        for at, clauses in enumerate(run)
    ]


def _is_free(cx: Context, env: Env, name: str) -> bool:
    return env.lookup(name) is None and global_value(cx, name) is None


def _infer_together(
    cx: Context,
    env: Env,
    run: list[Clauses],
    members: list[int],
    types: dict[int, Scheme | Type],
) -> None:
    """Infer a group of mutually recursive functions in a run, and add their types to `types`."""
    level, outer, group = cx.level, cx.owner, cx.group
    cx.level += 1
    start = len(cx.mailbox_references)
    frames: list[Frame] = []
    owners: list[Overload] = []
    signatures: list[TFun] = []
    for at in members:
        frame = function_frame(cx, run[at][0], env.frame)
        frame.owns_result = len(members) == 1
        frames.append(frame)
        signatures.append(signature := declare_signature(cx, frame, run[at]))
        owners.append(local_function(cx, run[at][0].name, signature, *run[at]))
        types[at] = recursive = Scheme((), signature)
        cx.local_functions[recursive] = owners[-1]
        cx.open_mailboxes[owners[-1]] = frame.mailbox
        if frame.rigid and is_declared(signature, frame.type_params.values()):
            cx.signatures[owners[-1]] = level
        cx.generic_code += ((clause.span, owners[-1]) for clause in run[at])
    cx.group = group.union(owners)
    for frame, at, owner in zip(frames, members, owners, strict=True):
        cx.owner = owner
        assert isinstance(owner.type, TFun)
        infer_bodies(cx, Env(_scope(env, run, at, types), frame), run[at], owner.type)
    cx.owner = outer
    settle_references(cx, start)
    complete_uses(cx, level)
    cx.signatures = {other: at for other, at in cx.signatures.items() if other not in owners}
    cx.level = level
    cx.group_uses = [use for use in cx.group_uses if use[1] in group]
    cx.group = group
    mailboxes = [frame.mailbox for frame in frames]
    close_local_mailboxes(cx, mailboxes, start)
    if any(mailbox.used == RECEIVES for mailbox in mailboxes):
        functions: dict[Ref, list[tree.Clause]] = {
            local_ref(run[at][0].name, len(signature.params)): [each.clause for each in run[at]]
            for at, signature in zip(members, signatures, strict=True)
        }
        check_receive_loops(cx, functions)
    messages = [message for mailbox in mailboxes for message in mailbox.with_message()]
    simplify_bounds(cx, [*signatures, *messages], run[members[0]][0].name_span)
    for at, frame, signature, owner in zip(members, frames, signatures, owners, strict=True):
        first = run[at][0]
        check_type_parameters(cx, frame, first)
        types[at] = owner.type = scheme = generalise_function(cx, signature, frame.mailbox)
        closed = scheme if isinstance(scheme, Scheme) else Scheme((), scheme)
        cx.typed.nested[first] = Function(first.name, len(signature.params), False, run[at], closed)


def _scope(env: Env, run: list[Clauses], at: int, types: dict[int, Scheme | Type]) -> Env:
    """Return the enclosing scope for function number `at` of a run."""
    scope = env.child()
    for other, type_ in sorted(types.items()):
        first = run[other][0]
        arity = len(first.clause.params)
        if other <= at:
            scope.define(first.name, arity, type_)
        else:
            scope.later.setdefault(first.name, {}).setdefault(arity, type_)
    return scope
