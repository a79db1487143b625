"""Case-of-known-constructor optimization for inlined standard library calls.

When an inlined call produces an Option or Result, a `case` on it needs no allocation:

    case Map.find(known, key) do
      Some(count) -> …
      None -> …
    end

becomes `if (count := known.get(key, ABSENT)) is not ABSENT`.
"""

import ast

from meshc.lower.core import RETURN, Destination, Local, Lowerer, Statements
from meshc.lower.matching.unpacking import can_unpack, declare_targets, is_irrefutable
from meshc.lower.pyast.builder import Names
from meshc.lower.pyast.rewriting import never_falls_through
from meshc.lower.stdlib_inliner import Variant, has_effects, known_variant
from meshc.syntax import tree
from meshc.types.environment.refs import VariantRef


def lower_known_case(
    f: Lowerer, node: tree.Case, subject: ast.expr, dest: Destination, out: Statements
) -> bool:
    """Try to lower a `case` without allocating its subject, and return whether that succeeded."""
    variants = known_variant(subject)
    if variants is None:
        return False
    then, orelse = _arms(f, node, variants.then), _arms(f, node, variants.orelse)
    if not then or not orelse or (then[-1] is orelse[-1] and not _can_repeat(then[-1])):
        return False
    first = _body(f, then, variants.then, dest)
    second = _body(f, orelse, variants.orelse, dest)
    test = variants.test
    if node.arms.index(then[0]) > node.arms.index(orelse[0]):
        first, second, test = second, first, f.py.negate(test)
    if dest is RETURN and never_falls_through(first):
        out.append(f.py.if_(test, first))
        out.extend(second)
    else:
        out.append(f.py.either(test, first, second))
    return True


def _arms(f: Lowerer, node: tree.Case, variant: Variant) -> list[tree.Arm]:
    """Return the arms that can match a variant. All but the last have guards.

    Return an empty list if the choice of arm requires matching on the payload.
    """
    arms: list[tree.Arm] = []
    for arm in node.arms:
        pattern = arm.pattern
        ref = f.ref(pattern)
        if isinstance(pattern, tree.PWildcard) and arm.guard is None:
            return [*arms, arm]
        if not isinstance(ref, VariantRef):
            return []
        if ref.name.upper() != variant.name.upper():
            continue
        args = (pattern.args or ()) if isinstance(pattern, tree.PConstructor) else ()
        if not all(can_unpack(f, part) or _is_simple(f, part) for part in args):
            return []
        arms.append(arm)
        if arm.guard is None:
            return arms
        # Each arm would unpack the tuple again, and so share its parts, as of `Queue.try_pop`.
        if isinstance(variant.payload, ast.Tuple):
            return []
    return []


def _can_repeat(arm: tree.Arm) -> bool:
    """Return whether an arm is only a name or a number, so that both branches can have a copy."""
    match arm.body:
        case tree.Block(statements=[tree.Name() | tree.Int()]):
            return True
    return False


def _is_simple(f: Lowerer, pattern: tree.Pattern) -> bool:
    """Return whether a pattern is a variable or `_`."""
    return not isinstance(pattern, tree.PTuple) and is_irrefutable(f, pattern, [])


def _destructure(f: Lowerer, names: Names, value: ast.expr) -> Statements:
    """Destructure a value into new locals. A tuple display is assigned element by element."""
    if (
        isinstance(value, ast.Tuple)
        and not isinstance(names, str)
        and len(names) == len(value.elts)
    ):
        pairs = zip(names, value.elts, strict=True)
        return [statement for name, part in pairs for statement in _destructure(f, name, part)]
    return [f.py.unpack(names, value)]


def _body(f: Lowerer, arms: list[tree.Arm], variant: Variant, dest: Destination) -> Statements:
    """Lower the arms to a chain of guard tests, binding each arm's variables to the payload."""
    arm, *others = arms
    out: Statements = []
    saved = f.env
    f.env = dict(saved)
    pattern = arm.pattern
    if others and variant.payload is not None and not isinstance(variant.payload, ast.Name):
        # Each arm would otherwise compute the payload again.
        variant = variant._replace(payload=f.spill(variant.payload, out, "payload"))
    if variant.payload is not None:
        part = pattern.args[0] if isinstance(pattern, tree.PConstructor) and pattern.args else None
        if isinstance(part, tree.PName):
            if isinstance(variant.payload, ast.Name):
                f.env[part.name] = Local(variant.payload)
            else:
                f.bind(part.name, variant.payload, out)
        elif isinstance(part, tree.PTuple):
            out += _destructure(f, declare_targets(f, part), variant.payload)
        elif has_effects(variant.payload):
            out.append(f.py.expression(variant.payload))
    if arm.guard is None:
        f.block(arm.body, dest, out)
        f.env = saved
    else:
        holds, body = f.guard(arm.guard, out), f.block_statements(arm.body, dest)
        f.env = saved
        out.append(f.py.either(holds, body, _body(f, others, variant, dest)))
    return out
