"""`Expr`: SQL expressions for queries and statements.

Values are sent as bound parameters, separately from the SQL text.
"""

from meshrt.library.functions import mesh
from meshrt.sql import expression
from meshrt.sql.expression import Expression
from meshrt.sql.fragment import identifier, join
lazy from meshrt.values import List


@mesh("Expr.column", "(String) -> Expr")
def column(path: str) -> Expression:
    """Refer to a column, written as `name`, `table.name` or `*`.

    Example: Expr.column("t.a")  # prints as "t"."a"
    """
    return expression.column(path)


@mesh("Expr.value", "(String) -> Expr", binds=(-1,))
def value(text: str) -> Expression:
    """Create a bound parameter, of any type that `Sql.value` accepts.

    A String takes its type from the context.

    Example: Expr.value("x")  # prints as $1 -- ["x"]
    """
    return expression.value(text)


@mesh("Expr.null", "() -> Expr")
def null() -> Expression:
    """Build the SQL literal `NULL`.

    Example: Expr.null()  # prints as NULL
    """
    return Expression("NULL")


@mesh("Expr.fn_call", "(String, List<Expr>) -> Expr")
def fn_call(name: str, arguments: List) -> Expression:
    """Build a call of an SQL function. Panics unless `name` is `function` or `schema.function`.

    Example: Expr.fn_call("lower", [Expr.column("a")])  # prints as lower("a")
    """
    return expression.call(name, arguments)


@mesh("Expr.call", "(String, List<Expr>) -> Expr")
def call(name: str, arguments: List) -> Expression:
    """Build a call of an SQL function.

    Kept for compatibility. Use `Expr.fn_call`, which is the same function.

    Example: Expr.call("now", [])  # prints as now()
    """
    return expression.call(name, arguments)


@mesh("Expr.add", "(Expr, Expr) -> Expr")
def add(left: Expression, right: Expression) -> Expression:
    """Build `left + right`.

    Example: Expr.add(Expr.column("a"), Expr.column("b"))  # prints as ("a" + "b")
    """
    return expression.operation(left, "+", right)


@mesh("Expr.sub", "(Expr, Expr) -> Expr")
def sub(left: Expression, right: Expression) -> Expression:
    """Build `left - right`.

    Example: Expr.sub(Expr.column("a"), Expr.column("b"))  # prints as ("a" - "b")
    """
    return expression.operation(left, "-", right)


@mesh("Expr.mul", "(Expr, Expr) -> Expr")
def mul(left: Expression, right: Expression) -> Expression:
    """Build `left * right`.

    Example: Expr.mul(Expr.column("a"), Expr.column("b"))  # prints as ("a" * "b")
    """
    return expression.operation(left, "*", right)


@mesh("Expr.div", "(Expr, Expr) -> Expr")
def div(left: Expression, right: Expression) -> Expression:
    """Build `left / right`.

    Example: Expr.div(Expr.column("a"), Expr.column("b"))  # prints as ("a" / "b")
    """
    return expression.operation(left, "/", right)


@mesh("Expr.eq", "(Expr, Expr) -> Expr")
def eq(left: Expression, right: Expression) -> Expression:
    """Build the comparison `left = right`.

    Example: Expr.eq(Expr.column("a"), Expr.column("b"))  # prints as ("a" = "b")
    """
    return expression.operation(left, "=", right)


@mesh("Expr.neq", "(Expr, Expr) -> Expr")
def neq(left: Expression, right: Expression) -> Expression:
    """Build the comparison `left != right`.

    Example: Expr.neq(Expr.column("a"), Expr.column("b"))  # prints as ("a" != "b")
    """
    return expression.operation(left, "!=", right)


@mesh("Expr.lt", "(Expr, Expr) -> Expr")
def lt(left: Expression, right: Expression) -> Expression:
    """Build the comparison `left < right`.

    Example: Expr.lt(Expr.column("a"), Expr.column("b"))  # prints as ("a" < "b")
    """
    return expression.operation(left, "<", right)


@mesh("Expr.lte", "(Expr, Expr) -> Expr")
def lte(left: Expression, right: Expression) -> Expression:
    """Build the comparison `left <= right`.

    Example: Expr.lte(Expr.column("a"), Expr.column("b"))  # prints as ("a" <= "b")
    """
    return expression.operation(left, "<=", right)


@mesh("Expr.gt", "(Expr, Expr) -> Expr")
def gt(left: Expression, right: Expression) -> Expression:
    """Build the comparison `left > right`.

    Example: Expr.gt(Expr.column("a"), Expr.column("b"))  # prints as ("a" > "b")
    """
    return expression.operation(left, ">", right)


@mesh("Expr.gte", "(Expr, Expr) -> Expr")
def gte(left: Expression, right: Expression) -> Expression:
    """Build the comparison `left >= right`.

    Example: Expr.gte(Expr.column("a"), Expr.column("b"))  # prints as ("a" >= "b")
    """
    return expression.operation(left, ">=", right)


@mesh("Expr.case_when", "(List<Expr>, List<Expr>, Expr) -> Expr")
def case_when(conditions: List, values: List, otherwise: Expression) -> Expression:
    """Build a `CASE` expression.

    Its result is the element of `values` that corresponds to the first true condition, or
    `otherwise` if no condition is true.

    Example: Expr.case_when([Expr.column("a")], [Expr.column("b")], Expr.null())
             # prints as CASE WHEN "a" THEN "b" ELSE NULL END
    """
    return expression.case(conditions, values, otherwise)


@mesh("Expr.case", "(List<Expr>, List<Expr>, Expr) -> Expr")
def case(conditions: List, values: List, otherwise: Expression) -> Expression:
    """Build a `CASE` expression.

    Kept for compatibility. Use `Expr.case_when`, which is the same function.

    Example: Expr.case([Expr.column("a")], [Expr.column("b")], Expr.null())
             # prints as CASE WHEN "a" THEN "b" ELSE NULL END
    """
    return expression.case(conditions, values, otherwise)


@mesh("Expr.coalesce", "(List<Expr>) -> Expr")
def coalesce(items: List) -> Expression:
    """Build a `COALESCE` expression, whose result is the first item that is not NULL.

    Example: Expr.coalesce([Expr.column("a"), Expr.column("b")])  # prints as COALESCE("a", "b")
    """
    return Expression("COALESCE(", *join(", ", (item.pieces for item in items)), ")")


@mesh("Expr.excluded", "(String) -> Expr")
def excluded(name: str) -> Expression:
    """Refer to a column of the row proposed for insertion in `Repo.insert_or_update_expr`.

    Example: Expr.excluded("a")  # prints as EXCLUDED."a"
    """
    return Expression("EXCLUDED.", identifier(name))


@mesh("Expr.label", "(Expr, String) -> Expr")
def label(labelled: Expression, name: str) -> Expression:
    """Name a result column with `AS`.

    Example: Expr.label(Expr.column("a"), "b")  # prints as "a" AS "b"
    """
    return Expression(*labelled.pieces, " AS ", identifier(name))


@mesh("Expr.alias", "(Expr, String) -> Expr")
def alias(labelled: Expression, name: str) -> Expression:
    """Name a result column with `AS`.

    Kept for compatibility. Use `Expr.label`, which is the same function.

    Example: Expr.alias(Expr.column("a"), "b")  # prints as "a" AS "b"
    """
    return label(labelled, name)
