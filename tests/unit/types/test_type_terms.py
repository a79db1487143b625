"""Type terms: unification, levels, generalization and printing."""

import pickle
import sys

import pytest

from meshc.types.constraints.traits import TraitBound
from meshc.types.terms.print import show, show_pair, show_scheme, show_signature
from meshc.types.terms.schemes import generalise, instantiate
from meshc.types.terms.subtypes import DECLARED_JSON, is_declared_json
from meshc.types.terms.term import (
    BOOL,
    ERROR,
    INT,
    JSON,
    NEVER,
    PID,
    STRING,
    UNIT,
    Scheme,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    free_variables,
    list_of,
    map_of,
    option_of,
    pid_of,
    prune,
    resolve,
    substitute,
)
from meshc.types.terms.unify import unify


def unified(left: Type, right: Type) -> str | None:
    """Unify two types. Return the kind of failure, or None on success."""
    failure = unify(left, right, [])
    return None if failure is None else failure.kind


@pytest.mark.parametrize(
    ("left", "right"),
    [
        (INT, INT),
        (list_of(INT), list_of(INT)),
        (NEVER, list_of(INT)),
        (TFun((INT,), BOOL), NEVER),
        (ERROR, TTuple((INT, BOOL))),
        (PID, pid_of(INT)),
        (pid_of(STRING), PID),
        (TCon("Tuple", (TVar(1),)), TTuple((INT, BOOL))),
        (TCon("List"), list_of(INT)),
    ],
)
def test_compatible_types_unify(left: Type, right: Type) -> None:
    assert unified(left, right) is None


@pytest.mark.parametrize(
    ("left", "right", "kind"),
    [
        (INT, STRING, "mismatch"),
        (list_of(INT), list_of(STRING), "mismatch"),
        (pid_of(INT), pid_of(STRING), "mismatch"),
        (TTuple((INT,)), TTuple((INT, INT)), "mismatch"),
        (UNIT, INT, "mismatch"),
        (TFun((INT,), INT), TFun((INT, INT), INT), "arity"),
        (TFun((), INT), INT, "mismatch"),
        (TCon("P", (), "A"), TCon("P", (), "B"), "mismatch"),
        (JSON, INT, "mismatch"),
        (JSON, STRING, "mismatch"),
        (STRING, JSON, "mismatch"),
    ],
)
def test_incompatible_types_do_not_unify(left: Type, right: Type, kind: str) -> None:
    assert unified(left, right) == kind
    assert unified(right, left) == kind


def test_variables_are_bound_through_structure() -> None:
    a, b = TVar(1), TVar(1)
    assert unified(TFun((a,), list_of(b)), TFun((INT,), list_of(a))) is None
    assert resolve(TTuple((a, b))) == TTuple((INT, INT))


def test_occurs_check() -> None:
    a = TVar(1)
    assert unified(a, list_of(a)) == "infinite"
    b = TVar(1)
    assert unified(TTuple((a, b)), TTuple((list_of(b), list_of(a)))) == "infinite"


def test_never_does_not_bind_a_variable() -> None:
    a = TVar(1)
    assert unified(a, NEVER) is None
    assert prune(a) is a


def test_deep_types_do_not_overflow_the_stack() -> None:
    def deep(end: Type) -> Type:
        for _ in range(5 * sys.getrecursionlimit()):
            end = list_of(end)
        return end

    a = TVar(1)
    assert unified(deep(a), deep(INT)) is None
    assert unified(deep(INT), deep(STRING)) == "mismatch"
    resolved = resolve(deep(a))
    assert free_variables([resolved]) == []
    assert show(resolved).startswith("List<List<") and show(resolved).endswith("…")


def test_shared_types_stay_shared() -> None:
    a = TVar(1)
    type_: Type = a
    for _ in range(200):
        type_ = TTuple((type_, type_))
    assert unified(a, INT) is None
    resolved = resolve(type_)
    assert isinstance(resolved, TTuple) and resolved.items[0] is resolved.items[1]
    scheme = generalise(substitute(resolved, {}), 0)
    assert scheme is resolved


def test_levels_determine_which_variables_are_generalized() -> None:
    outer, inner = TVar(1), TVar(2)
    scheme = generalise(TFun((outer,), inner), 1)
    assert isinstance(scheme, Scheme) and scheme.variables == (inner,)
    instance = instantiate(scheme, 5)
    assert isinstance(instance, TFun)
    assert instance.params[0] is outer
    assert isinstance(instance.result, TVar) and instance.result.level == 5


def test_unification_lowers_variable_levels() -> None:
    outer, inner = TVar(1), TVar(2)
    assert unified(outer, list_of(inner)) is None
    assert inner.level == 1
    assert generalise(inner, 1) is inner


@pytest.mark.parametrize(
    ("type_", "text"),
    [
        (INT, "Int"),
        (option_of(INT), "Option<Int>"),
        (map_of(STRING, INT), "Map<String, Int>"),
        (TTuple((INT, STRING)), "(Int, String)"),
        (TFun((INT, INT), BOOL), "(Int, Int) -> Bool"),
        (UNIT, "()"),
        (NEVER, "Never"),
        (PID, "Pid"),
        (TCon("Rgb", (), "Main", True), "Main.Rgb"),
        (TCon("Rgb", (), "Main"), "Rgb"),
    ],
)
def test_printing(type_: Type, text: str) -> None:
    assert show(type_) == text


def test_printing_of_type_variables() -> None:
    a = TVar(1)
    assert show(list_of(a)) == "List<?>"
    assert (
        show_scheme(Scheme((a,), TFun((a,), a), ((a, TraitBound("Eq")),))) == "(A) -> A where A: Eq"
    )


def test_types_with_the_same_name_are_printed_with_their_modules() -> None:
    pair = show_pair(TCon("P", (), "A"), TCon("P", (), "B"))
    assert pair == ("A.P", "B.P")


def test_signatures_are_printed_in_canonical_form() -> None:
    for qualified in (False, True):
        renamed = TCon("P", (), "Main", qualified, stored_name="Old.Q")
        assert show_signature(TFun((renamed, INT), UNIT)) == "(Old.Q, Int)"
    a, b = TVar(1), TVar(1)
    assert show_signature(Scheme((a, b), TFun((b, a, b), UNIT))) == "(A, B, A)"


def test_declared_json_stays_declared_after_serialization() -> None:
    assert is_declared_json(pickle.loads(pickle.dumps(DECLARED_JSON)))
    assert not is_declared_json(pickle.loads(pickle.dumps(JSON)))
