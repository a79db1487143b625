"""`Pg`: PostgreSQL-specific `Expr` builders."""

from meshrt.library.functions import mesh
from meshrt.sql import expression
from meshrt.sql.expression import Expression

# ---------------------------------------------------------------- casts


@mesh("Pg.cast", "(Expr, String) -> Expr")
def cast(converted: Expression, type_: str) -> Expression:
    """Cast a value to a type, such as `date`, `numeric(8, 2)` or `text[]`.

    Panics if `type_` is not the name of a type.

    Example: Pg.cast(Expr.column("a"), "date")  # prints as "a"::date
    """
    return expression.cast(converted, type_)


@mesh("Pg.jsonb", "(Expr) -> Expr")
def jsonb(converted: Expression) -> Expression:
    """Cast an expression to `jsonb`.

    Example: Pg.jsonb(Expr.column("a"))  # prints as "a"::jsonb
    """
    return expression.cast(converted, "jsonb")


@mesh("Pg.int", "(Expr) -> Expr")
def int_(converted: Expression) -> Expression:
    """Cast an expression to `int`.

    Example: Pg.int(Expr.column("a"))  # prints as "a"::int
    """
    return expression.cast(converted, "int")


@mesh("Pg.text", "(Expr) -> Expr")
def text(converted: Expression) -> Expression:
    """Cast an expression to `text`.

    Example: Pg.text(Expr.column("a"))  # prints as "a"::text
    """
    return expression.cast(converted, "text")


@mesh("Pg.uuid", "(Expr) -> Expr")
def uuid(converted: Expression) -> Expression:
    """Cast an expression to `uuid`.

    Example: Pg.uuid(Expr.column("a"))  # prints as "a"::uuid
    """
    return expression.cast(converted, "uuid")


@mesh("Pg.timestamptz", "(Expr) -> Expr")
def timestamptz(converted: Expression) -> Expression:
    """Cast an expression to `timestamptz`.

    Example: Pg.timestamptz(Expr.column("a"))  # prints as "a"::timestamptz
    """
    return expression.cast(converted, "timestamptz")


# ---------------------------------------------------------------- passwords


@mesh("Pg.gen_salt", "(String, Int) -> Expr")
def gen_salt(algorithm: str, rounds: int) -> Expression:
    """Build a `gen_salt` call, which generates a salt for `Pg.crypt`.

    It requires the `pgcrypto` extension. Use the algorithm `bf` for passwords. Increasing `rounds`
    by one doubles the hashing time.

    Example: Pg.gen_salt("bf", 12)  # prints as gen_salt($1, $2) -- ["bf", "12"]
    """
    arguments = (expression.value(algorithm), expression.value(str(rounds)))
    return expression.call("gen_salt", arguments)


@mesh("Pg.crypt", "(Expr, Expr) -> Expr")
def crypt(password: Expression, salt: Expression) -> Expression:
    """Build a `crypt` call, which hashes a password.

    Pass a new salt to store a password, or the stored hash to verify one.

    Example: Pg.crypt(Expr.value("tea"), Expr.column("hash"))
             # prints as crypt($1, "hash") -- ["tea"]
    """
    return expression.call("crypt", (password, salt))


# ---------------------------------------------------------------- full-text and JSON search


@mesh("Pg.to_tsvector", "(String, Expr) -> Expr")
def to_tsvector(configuration: str, document: Expression) -> Expression:
    """Build a `to_tsvector` call, which normalizes a document for full-text search.

    `configuration` selects the language.

    Example: Pg.to_tsvector("english", Expr.column("a"))
             # prints as to_tsvector($1::regconfig, "a") -- ["english"]
    """
    return expression.call("to_tsvector", (_configuration(configuration), document))


@mesh("Pg.plainto_tsquery", "(String, Expr) -> Expr")
def plainto_tsquery(configuration: str, words: Expression) -> Expression:
    """Build a `plainto_tsquery` call, a full-text query that requires all of the words.

    Example: Pg.plainto_tsquery("english", Expr.value("green tea"))
             # prints as plainto_tsquery($1::regconfig, $2) -- ["english", "green tea"]
    """
    return expression.call("plainto_tsquery", (_configuration(configuration), words))


def _configuration(name: str) -> Expression:
    return expression.cast(expression.value(name), "regconfig")


@mesh("Pg.ts_rank", "(Expr, Expr) -> Expr")
def ts_rank(document: Expression, query: Expression) -> Expression:
    """Build a `ts_rank` call, which scores how well a document matches a full-text query.

    Example: Pg.ts_rank(Expr.column("a"), Expr.column("b"))  # prints as ts_rank("a", "b")
    """
    return expression.call("ts_rank", (document, query))


@mesh("Pg.tsvector_matches", "(Expr, Expr) -> Expr")
def tsvector_matches(document: Expression, query: Expression) -> Expression:
    """Build `document @@ query`, which tests whether a document matches a full-text query.

    Example: Pg.tsvector_matches(Expr.column("a"), Expr.column("b"))  # prints as ("a" @@ "b")
    """
    return expression.operation(document, "@@", query)


@mesh("Pg.jsonb_contains", "(Expr, Expr) -> Expr")
def jsonb_contains(outer: Expression, inner: Expression) -> Expression:
    """Build `outer @> inner`, which tests whether one `jsonb` value contains another.

    Example: Pg.jsonb_contains(Expr.column("a"), Expr.column("b"))  # prints as ("a" @> "b")
    """
    return expression.operation(outer, "@>", inner)
