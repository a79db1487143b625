"""Hints for common syntax errors, chosen from the unexpected token and its context."""

from collections.abc import Callable

from meshc.diagnostics.other_language_names import STRING_PREFIX_HELP
from meshc.syntax.builder.decorators import DECORATED, OPTION_EXAMPLES
from meshc.syntax.leading_minus import SUBTRACTION_HELP
from meshc.syntax.recovery.expected_tokens import Expected
from meshc.syntax.token_kinds import (
    CODE,
    CONDITIONAL_KEYWORDS,
    ENDS_OPERAND,
    KEYWORDS,
    LOOP_KEYWORDS,
    NAME,
    kind_set,
)

_C = CODE
_NL, _ID, _EQ, _COLON, _ATOM, _BAR, _COMMA, _SEMI, _LET = (
    _C[n] for n in ("NL", "ID", "=", ":", "ATOM", "|", ",", ";", "let")
)
_ARROWS = kind_set("-> ARROW_NL")
_LINE_START = kind_set("NL ; do DO_TC else ARROW_NL")
_OPENS_BLOCK = kind_set("do DO_TC")
_REPEATS = kind_set(*LOOP_KEYWORDS, "fn DO_TC")
_BEFORE_BOOL = " ".join((*CONDITIONAL_KEYWORDS, "while"))
_HAVE_SIGNATURES = "FN struct type interface"
_COMPARISONS = kind_set("== !=")
_ARITHMETIC = kind_set("+ - * / % <> ++")
_KEYWORD_KINDS = frozenset(_C[word] for word in KEYWORDS)
_OPENING, _CLOSING = kind_set("( [ { %{ IOPEN do"), kind_set(") ] } ICLOSE end")
_DECLARATION_WORDS = frozenset({"var", "val", "const", "mut"})
_TERNARY = "there is no `? :` operator; write `if condition do a else b end`"
_PUB_HELP = {
    "actor": "actors are always visible to other modules; remove `pub`",
    "service": "services are always visible to other modules; remove `pub`",
    "impl": "impls are always visible to other modules; remove `pub`",
    "let": "a top-level `let` is private to its module; export a function: `pub fn name() = …`",
    "FOREIGN": "write `@python` before `pub`",
}


class _ErrorContext:
    """The unexpected token and its context."""

    def __init__(
        self,
        kinds: str,
        at: int,
        expected: Expected,
        word: Callable[[int], str],
        first_on_line: Callable[[int], bool],
    ) -> None:
        self.kinds = kinds
        self.at = at
        self.expected = expected
        self.word = word
        self.first_on_line = first_on_line
        self.actual_kind = kinds[at]
        self.name = NAME[self.actual_kind]
        self.before = kinds[at - 1] if at else _NL
        # True if the expression and its statement could have ended before the token.
        self.complete = _NL in expected.kinds and _C["+"] in expected.kinds
        self.start = at
        while self.start and kinds[self.start - 1] not in _LINE_START:
            self.start -= 1

    def expects(self, names: str) -> bool:
        return bool(self.expected.kinds & kind_set(names))

    def expects_class(self, description: str) -> bool:
        return description in self.expected.classes

    def line_has(self, names: str) -> bool:
        """Return whether one of the named kinds precedes the token on its line."""
        named_kinds = kind_set(names)
        return any(kind in named_kinds for kind in self.kinds[self.start : self.at])

    def starts_with(self, names: str) -> bool:
        """Return whether the statement starts with one of the named kinds."""
        return self.kinds[self.start] in kind_set(names)

    def is_in_json(self) -> bool:
        """Return whether the token is directly inside a `json { … }`, or in a list there."""
        closed = 0
        for i in range(self.at - 1, 0, -1):
            kind = self.kinds[i]
            if kind in _CLOSING:
                closed += 1
            elif kind in _OPENING and closed:
                closed -= 1
            elif kind in _OPENING and kind != _C["["]:
                return self.kinds[i - 1] == _C["json"]
        return False

    def is_in_loop_or_closure(self) -> bool:
        """Return whether the statement is inside a loop or a closure."""
        closed = 0
        for i in range(self.start - 1, -1, -1):
            kind = self.kinds[i]
            if kind == _C["end"]:
                closed += 1
            elif kind in _OPENS_BLOCK or (kind == _C["fn"] and self.is_arrow_closure(i)):
                if closed:
                    closed -= 1
                elif kind in _REPEATS or self.opens_loop(i):
                    return True
        return False

    def is_arrow_closure(self, at: int) -> bool:
        """Return whether the closure at token `at` has an arrow body rather than a `do` body."""
        first = next((k for k in self.kinds[at:] if k in _ARROWS or k in _OPENS_BLOCK), _NL)
        return first in _ARROWS

    def opens_loop(self, at: int) -> bool:
        """Return whether the `do` at token `at` opens a loop or a closure."""
        start = at
        while start and self.kinds[start - 1] not in _LINE_START:
            start -= 1
        return any(kind in _REPEATS for kind in self.kinds[start:at])


def _definition_hint(p: _ErrorContext) -> str | None:
    """Return a hint for an error in the header of a definition."""
    if p.starts_with("@") and p.at > p.start + 1 and p.word(p.start + 1) == "entity":
        return 'write `@entity service Name do` or `@entity("Old.Name") service Name do`'
    if p.starts_with("@") and p.word(p.start + 1) in ("index", "stored"):
        hint = _stored_or_index_hint(p)
        if hint is not None:
            return hint
    if p.before == _C["pub"]:
        if p.name == "@" and p.word(p.at + 1) in ("entity", "sharded"):
            return _PUB_HELP["service"]
        if p.name == "@":
            return f"write `@{p.word(p.at + 1)}` before `pub`"
        return _PUB_HELP.get(p.name)
    if p.name == "@" and p.word(p.at + 1) in OPTION_EXAMPLES and not p.starts_with("FOREIGN"):
        target = "a service" if p.word(p.at + 1) == "sharded" else "a named function"
        return f"`@{p.word(p.at + 1)}` is allowed only on {target}, not on a closure"
    if p.name == "pub" and p.expects("type FN") and not p.expects("struct"):
        return "methods have the visibility of their interface; remove `pub`"
    if p.name == "do" and p.before in _ARROWS and p.line_has("FN"):
        return "add a result type after `->`, or remove the `->`"
    if p.starts_with("call") and p.actual_kind in _ARROWS:
        return "the result type of a handler is written `call Name() :: Type do`"
    if p.starts_with("WATCH") and p.actual_kind in _ARROWS:
        return "the result type of a watch is written `watch Name() :: Type do`"
    if p.starts_with("@") and p.at > p.start + 1 and p.word(p.start + 1) in OPTION_EXAMPLES:
        hint = _durable_hint(p)
        if hint is not None:
            return hint
    if p.expects("call cast"):
        return "a service can contain only `init`, `call`, `cast`, `watch` and `receive`"
    if p.starts_with("@") and p.expects("FN"):
        return "`@cluster` must be followed by a function"
    if p.name == "!" and p.before == _C[")"] and p.expects("->"):
        return "write the error type after the result type: `-> Int ! String`"
    if p.starts_with("FOREIGN") and not p.line_has("struct"):
        return _python_hint(p)
    if p.starts_with("import") and p.name in ("STR", "SSTART"):
        return "import a module by its dotted name, without quotes: `import Dir.File`"
    if p.name == "<" and p.before == _C["impl"]:
        return "write `impl Interface for Type do`; the type's own parameters are in scope there"
    if p.actual_kind == _COMMA and p.starts_with("|") and p.expects("|"):
        return "a handler has one state; destructure a tuple with parentheses: `|(a, b)|`"
    if p.starts_with("impl") and p.name == "do" and p.expects("for"):
        return "an impl names an interface and a type: `impl Interface for Type do`"
    if not p.line_has(_HAVE_SIGNATURES):
        return None
    if p.name in ("?", "!") and p.before == _ID:
        return "a name cannot end with `?` or `!`"
    if p.name in (":", "where") and p.line_has("interface") and p.expects("do"):
        return "an interface has no bounds; write them where it is used: `where T: Key, T: Ord`"
    if p.name in (":", "where") and p.line_has("struct type") and not p.line_has("FN do"):
        return "a type has no bounds; write them on the functions and impls that use it"
    if p.actual_kind == _COLON and p.line_has("<"):
        return "bounds of type parameters are written after the header: `where T: Show`"
    if p.name == "+" and p.line_has("where"):
        return "repeat the variable for another bound: `where T: A, T: B`"
    if p.actual_kind in _ARROWS and p.line_has("::") and p.expects(")"):
        return "a function type is written `Fun(A) -> R`"
    if p.actual_kind in _ARROWS and p.line_has("when"):
        return "write the result type before the guard: `-> Int when …`"
    if p.actual_kind == _EQ and p.line_has("FN") and p.expects(") ,"):
        return "default arguments are not supported; add another clause or function"
    if p.name == "[" and p.expects_class("a type"):
        return "the type of a list is written `List<T>`"
    if p.name == ")" and p.expects("->"):
        return "a function type needs a result type: `Fun(A) -> R`"
    if p.actual_kind == _EQ and p.line_has("FN") and p.expects("do"):
        return "the default body of a method is written `do … end`"
    if p.actual_kind == _BAR and p.starts_with("type pub"):
        return "a sum type is written `type Name do … end`, with one variant per line"
    return None


def _stored_or_index_hint(p: _ErrorContext) -> str | None:
    """Return a hint for an error in `@stored` or `@index`, or in the header after it."""
    word, before = p.word(p.start + 1), p.kinds[p.start : p.at]
    if p.at > p.start + 2 and _C[")"] not in before:
        example = '@stored("Main.OldName")' if word == "stored" else "@index(customer, placed)"
        return f"write `{example}`, for example"
    if p.expects("FN") and p.at > p.start + 1:
        return f"`@{word}` must be followed by {DECORATED[word]}"
    if p.name == "=" and _C["type"] in before:
        return "an alias has no stored name; data records the type that it represents"
    return None


def _durable_hint(p: _ErrorContext) -> str | None:
    """Return a hint for an error between a decorator with options and its definition."""
    word = p.word(p.start + 1)
    if p.expects("FN"):
        target = "a service" if word == "sharded" else "a named function"
        return f"`@{word}` must be followed by {target} at the top level of a module"
    if {_C["FN"], _C["service"]}.isdisjoint(p.kinds[p.start : p.at]):
        return f"options are written `name: value`, as in `{OPTION_EXAMPLES[word]}`"
    return None


def _python_hint(p: _ErrorContext) -> str | None:
    """Return a hint for an error in a `@python` declaration."""
    if (decorator := p.kinds.find(_C["@"], p.start + 1, p.at + 1)) >= 0:
        return f"write `@{p.word(decorator + 1)}` before `@python`"
    if p.name == "SSTART":
        return "interpolation is not allowed here; the Python code can use the parameters by name"
    if p.name in ("=", "do", "DO_TC", "where", "when"):
        return "a `@python` function has no body or guard; its string specifies the code to call"
    if p.expects("FN"):
        return "`@python` must be followed by a function without a body, `type Name` or a struct"
    return None


def _assignment_hint(p: _ErrorContext) -> str | None:
    if p.actual_kind != _EQ:
        return None
    if p.before == _LET:
        return "write a name before the `=`: `let name = …`"
    if p.starts_with("for") and p.expects("in"):
        return "a loop is written `for x in items do … end`"
    if p.starts_with(_BEFORE_BOOL) and p.expects("do"):
        return "use `==` to compare values"
    end = p.at - 1 if p.before in _ARITHMETIC else p.at
    if p.kinds[p.start : end] == _ID + _C["."] + _ID:
        name, field = p.word(p.start), p.word(p.start + 2)
        return f"values are immutable; `%{{{name} | {field}: …}}` creates an updated copy"
    if p.before in _ARITHMETIC:
        changed = p.at - 2 if p.at > 1 and p.kinds[p.at - 2] == _ID else p.start
        name, operator = p.word(changed), p.word(p.at - 1)
        return (
            _reassignment_hint(p, name)
            or f"there is no `{operator}=`; write `let {name} = {name} {operator} …`"
        )
    if p.before in _COMPARISONS:
        return "use `==` or `!=` to compare values"
    if _NL in p.expected.kinds or p.at == p.start + 1:
        if p.before == _ID and (p.at - 1 == p.start or p.word(p.start) in _DECLARATION_WORDS):
            name = p.word(p.at - 1)
            return _reassignment_hint(p, name) or f"a binding needs `let`: `let {name} = …`"
        return "values are immutable; use `let` to create a binding"
    return None


def _reassignment_hint(p: _ErrorContext, name: str) -> str | None:
    """Return a hint for a reassignment, or None if `name` does not occur earlier in the item."""
    if not any(p.kinds[i] == _ID and p.word(i) == name for i in range(p.start)):
        return None
    if p.is_in_loop_or_closure():
        return (
            "bindings are immutable; to carry a value between iterations, use `List.reduce` or "
            "recursion"
        )
    return f"bindings are immutable; `let {name} = …` shadows the name until the end of the block"


def _colon_hint(p: _ErrorContext) -> str | None:
    if p.actual_kind == _ATOM and p.before == _ID and p.expects(":"):
        return f"add a space after the colon: `{p.word(p.at - 1)}: {p.word(p.at)[1:]}`"
    if p.actual_kind != _COLON:
        return None
    if p.kinds[p.at + 1] == _EQ:
        return "a binding is written `let name = …`"
    if p.expects("ICLOSE"):
        return "interpolation has no format options; use `Float.format` or `String.pad_start`"
    if p.line_has("%{"):
        return 'the keys of a map are expressions: `%{"key" => value}`'
    if (p.expects("::") and not p.expects("+")) or (p.starts_with("let") and p.expects("=")):
        return "type annotations are written with `::`"
    if p.line_has("?"):
        return _TERNARY
    if p.expects_class("an expression"):
        return "an atom begins with a lower-case letter: `:name`"
    return None


def _arm_hint(p: _ErrorContext) -> str | None:
    if p.actual_kind == _LET and p.before in kind_set(_BEFORE_BOOL):
        return "match a pattern with `case`: `Some(x) -> …` and `None -> …`"
    if p.name == "=>" and p.expects("->"):
        return "write `->`; `=>` is only for map entries"
    if p.actual_kind in _ARROWS and p.expects("=>"):
        return "the entries of a map are written `key => value`"
    if p.before in _ARROWS and p.name == "let":
        form = "-> do" if p.expects("do") else "fn … do"
        return f"only an expression can follow `->` on the same line; write `{form} {p.name} … end`"
    if p.name == "if" and p.expects("when"):
        return "a guard begins with `when`"
    if p.actual_kind in _ARROWS and p.expects(")"):
        return "a closure is written `fn x -> … end`"
    if p.actual_kind in _ARROWS and p.complete:
        return "start each arm on a new line, or after a `;`"
    if p.actual_kind == _COMMA and p.expects("->"):
        if p.before == _C[")"] and p.line_has("fn"):
            return "put parentheses around all the parameters: `fn((a, b), c) -> …`"
        return "use a tuple to match several values: `(a, b) -> …`"
    if p.name == "end" and p.expects("->") and p.starts_with("after"):
        return "`after` needs a body: `after 500 -> …`"
    if p.name in ("end", "NL") and p.expects("->") and not p.line_has(_HAVE_SIGNATURES):
        return "an arm is written `pattern -> value`"
    return None


def _expression_hint(p: _ErrorContext) -> str | None:
    if p.name == "do" and p.before == _ID and p.complete:
        if p.word(p.at - 1) in ("try", "begin"):
            return "Mesh has no exceptions; match a Result with `case`, or propagate it with `?`"
        return "a trailing closure follows a call with parentheses: `f() do … end`"
    if p.name == "||" and p.before in kind_set("do DO_TC"):
        return "remove `||` if the closure has no parameters"
    if p.name in ("INT", "FLOAT") and p.before == _C["."] and p.at > 1:
        return "destructure a tuple with a pattern: `let (a, b) = t`"
    if p.name == "/" and (_C["/"] in (p.before, p.kinds[p.at + 1]) or p.at == p.start):
        return _double_slash_hint(p)
    if p.name == "*" and p.before == _C["*"]:
        return "there is no `**` operator; write `Int.pow(a, b)`, or `Math.pow(a, b)` for Floats"
    if p.name in ("}", ",") and p.expects(":") and p.before == _ID:
        return f"only a struct has field shorthand; write `{p.word(p.at - 1)}: {p.word(p.at - 1)}`"
    if p.name == "SSTART" and p.line_has("json"):
        return "a `json` key must be a literal; for computed keys, pass a map to `Json.encode`"
    if p.name == ">=" and p.expects(">"):
        return "add a space between `>` and `=`"
    if p.name == "?" and p.line_has("::"):
        return "`?` can follow a type only once; write `Option<…>`"
    if p.actual_kind == _COMMA and p.starts_with("import"):
        return "import one module per line; to import names, write `from Module import a, b`"
    if p.actual_kind == _BAR and _NL in p.expected.kinds:
        return "there is no `|` operator" if p.complete else "variants are separated by newlines"
    if p.actual_kind in (_COMMA, _SEMI) and _NL in p.expected.kinds and not p.complete:
        return "members are separated by newlines"
    is_tuple = p.expects_class("an expression") and p.at > p.start
    if p.name == "{" and p.is_in_json():
        return "a nested object is also written `json { … }`"
    if p.name == "{" and (is_tuple or p.expects_class("a pattern")):
        return "a tuple is written `(a, b)`, a map `%{key => value}`"
    if p.actual_kind == _C["."] and p.expects_class("an expression"):
        return "a float needs a digit before the decimal point: `0.5`"
    if p.before == _C["."] and p.at > 1 and p.kinds[p.at - 2] == _C["INT"]:
        return "a float needs a digit after the decimal point: `2.0`"
    if p.name == "{" and p.at == p.start:
        return "put the `{` on the same line as the struct name"
    if (p.name == "self" or p.actual_kind in _KEYWORD_KINDS) and p.expects("ID"):
        return f"`{p.word(p.at)}` is a reserved word"
    if p.actual_kind == _ID and p.before == _ID and p.word(p.at - 1) in _DECLARATION_WORDS:
        return f"bindings are immutable; write `let {p.word(p.at)} = …`"
    return None


def _double_slash_hint(p: _ErrorContext) -> str:
    """Return a hint for `//`, which is a comment, a division or a step in other languages."""
    comment = "a comment begins with `#`"
    is_infix = p.before == _C["/"] and p.kinds[p.at - 2] in ENDS_OPERAND
    # The layout pass joins a line that starts with `/` to the previous line.
    if not is_infix or p.first_on_line(p.at - 1) or p.kinds.startswith(_ID + _ID, p.at + 1):
        return comment
    after = NAME[p.kinds[p.at + 1]]
    advice = "there is no `//` operator; `/` divides Ints, and rounds toward zero"
    if p.line_has("..") and after == "-":
        advice = "count down with `(low..(high + 1)).to_list().reverse()`"
    elif p.line_has(".."):
        advice = "a range with a step is written `(first..(last + 1)).step(by)`; `/` divides Ints"
    return advice if after in ("INT", "FLOAT", "(", "-") else f"{advice}; {comment}"


def _operator_hint(p: _ErrorContext) -> str | None:
    """Return a hint for an operator of another language in an expression."""
    if p.before == _C[".."] and p.name in ("=", ".", "<"):
        return "`start..stop` excludes `stop`; to include it, write `start..(stop + 1)`"
    if p.name == "(" and p.before == _C["."] and p.kinds[p.at - 2] != _C["INT"]:
        return "call a closure like any other function, without a dot: `f(x)`"
    if p.before == _ID and p.word(p.at - 1) == "lambda":
        return "a closure is written `fn x -> … end`"
    if p.name == "|" and p.before in kind_set("( , =") and p.expects_class("an expression"):
        return "a closure is written `fn x -> … end`"
    if p.before == _C["-"] and p.start == p.at - 1 and not p.expects_class("an expression"):
        return SUBTRACTION_HELP
    if not p.expects("+"):
        return None
    if p.name == "in" or (p.name == "not" and p.kinds[p.at + 1] == _C["in"]):
        negation = "not " if p.name == "not" else ""
        return (
            f"`in` is only for loops; write `{negation}items.contains(x)`, or "
            f"`{negation}map.has_key(x)`"
        )
    if p.name == "|" and p.expects("]"):
        return "`|` does not prepend; write `first :: second :: rest`, without the square brackets"
    if p.name == "=>" and not p.expects("->"):
        return "a closure is written `fn x -> … end`, and a map `%{key => value}`"
    if p.before == _C["?"] and _COLON in p.kinds[p.at :].partition(_NL)[0]:
        return _TERNARY
    if p.name in ("STR", "SSTART") and p.before == _ID:
        return STRING_PREFIX_HELP.get(p.word(p.at - 1))
    return None


def _pattern_hint(p: _ErrorContext) -> str | None:
    """Return a hint for an operator after a pattern."""
    if not p.expects("|") or not p.expects("::") or p.expects("+"):
        return None
    if p.name == "<>" and p.before == _C["STR"]:
        prefix = p.word(p.at - 1)
        return (
            f"a pattern cannot split a string; write `text when text.starts_with({prefix}) -> …`, "
            f"and `text.remove_prefix({prefix})` for the rest"
        )
    if p.name == "<>":
        return "a pattern cannot split a string; write `text when text.ends_with(suffix) -> …`"
    if p.name == "++":
        return "match the start of a list with `first :: second :: rest`"
    if p.name == ".." and p.before == _C["INT"]:
        return "a range is not a pattern; write `n when n >= low and n <= high -> …`"
    return None


def _rest_hint(p: _ErrorContext) -> str | None:
    """Return a hint for `[a, ...rest]`, `[a, ..rest]` or `[a, *rest]`, or for `Point { x, .. }`."""
    if p.name == ".." and p.before in kind_set(", {") and p.expects("}") and not p.expects("INT"):
        if p.kinds[p.at + 1] == _ID:
            return "`%{value | field: …}` copies a struct with some fields replaced"
        return "remove the `..`; a struct pattern ignores the fields that it does not list"
    if p.name not in ("..", "*") or p.before not in kind_set(", [") or not p.line_has("["):
        return None
    opening = p.kinds.rindex(_C["["], 0, p.at)
    rest = p.at + 2 if p.kinds[p.at + 1] == _C["."] else p.at + 1
    heads = p.kinds[opening + 1 : p.at]
    if p.kinds[rest : rest + 1] != _ID or not heads or heads != (_ID + _COMMA) * (len(heads) // 2):
        return "write `first :: rest` for the rest of a list, or `left ++ right` to join lists"
    names = [*map(p.word, range(opening + 1, p.at, 2)), p.word(rest)]
    cons = " :: ".join(names)
    # After a parameter or a `let`, `::` would start a type annotation.
    if p.expects_class("a pattern") and p.line_has("FN fn let") and not p.line_has("case"):
        cons = f"({cons})"
    return f"write `{cons}`, without the square brackets"


_HINTS = (
    *(_rest_hint, _pattern_hint, _operator_hint, _definition_hint, _assignment_hint),
    *(_colon_hint, _arm_hint, _expression_hint),
)


def hint(
    kinds: str,
    at: int,
    expected: Expected,
    word: Callable[[int], str],
    first_on_line: Callable[[int], bool],
) -> str | None:
    """Return a hint for an error at token `at`, or None.

    `word` returns the text of a token, and `first_on_line` whether it starts a line of the source.
    """
    context = _ErrorContext(kinds, at, expected, word, first_on_line)
    for find in _HINTS:
        hint_text = find(context)
        if hint_text is not None:
            return hint_text
    return None
