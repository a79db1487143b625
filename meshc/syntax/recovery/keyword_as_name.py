"""Recovery from reserved words that are used as names.

A keyword in place of a name would open or close a block and cause many follow-on errors. This pass
runs before layout, and only on files that do not parse. It finds the positions that bind a reserved
word, and reports the word once. It then reads the uses of that name as names too: in the same
top-level item, or in the whole file for a function or another global name.
"""

from bisect import bisect_right

from meshc.diagnostics.diagnostic import SyntaxCause
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.foreign_constructs import CONSTRUCT_HELP
from meshc.syntax.grammar import BINARY_OPERATORS
from meshc.syntax.lexer import RESERVED_LABEL, Scan
from meshc.syntax.token_kinds import (
    CODE,
    CONSTANT_KEYWORDS,
    CONTROL_KEYWORDS,
    DEFINITION_KEYWORDS,
    ENDS_OPERAND,
    FIELDS,
    ITEM_KEYWORDS,
    KEYWORDS,
    NAME,
    kind_set,
)

_ID, _ERROR, _NL, _STRUCT = (CODE[name] for name in ("ID", "ERROR", "NL", "struct"))
_KEYWORDS = frozenset(CODE[word] for word in KEYWORDS)
_CONSTANTS = kind_set(*CONSTANT_KEYWORDS, "self")
_INFIX = ("and", "or", "in", "when", "where")
# These keywords are followed by the name that they define.
_DEFINITIONS = kind_set(*DEFINITION_KEYWORDS, "fn def") - kind_set("impl")
_STARTS_ITEM = kind_set(*ITEM_KEYWORDS, "let FROM @")
_CONDITIONS = kind_set(*CONTROL_KEYWORDS)
_OPERATORS = kind_set(BINARY_OPERATORS)
_NEEDS_OPERAND = _OPERATORS | _CONDITIONS | kind_set("= => ( [ %{ , : IOPEN in when not !")
_STARTS_OPERAND = kind_set("ID INT FLOAT STR SSTART ATOM REGEX %{ { !") | (
    _KEYWORDS - kind_set(*_INFIX, "do else end")
)
_BEFORE_ELEMENT, _AFTER_ELEMENT = kind_set("( [ { , | : ::"), kind_set(") ] } , |")


def correct_reserved_names(text: str, scan: Scan, problems: SyntaxErrors) -> Scan:
    """Return the tokens with misused reserved words read as names, or `scan` if there are none."""
    names = _Names(text, scan, problems)
    names.correct()
    # The lexer reports each reserved word after a dot, too.
    first: dict[str, int] = {}
    for problem in problems.reported:
        if problem.cause is SyntaxCause.RESERVED_WORD:
            word = text[slice(*problem.span)]
            first[word] = min(first.get(word, len(text)), problem.span.start)
    problems.reported = [
        problem
        for problem in problems.reported
        if problem.cause is not SyntaxCause.RESERVED_WORD or problem.span.start in first.values()
    ]
    return scan if names.kinds == scan.kinds else Scan(names.kinds, scan.starts, scan.ends)


class _Names:
    """The state of one pass over a file. `kinds` is a corrected copy of the token kinds."""

    def __init__(self, text: str, scan: Scan, problems: SyntaxErrors) -> None:
        self.text = text
        self.problems = problems
        self.kinds = list(scan.kinds)
        self.starts, self.ends = scan.starts, scan.ends
        # The first token of each line, and of each top-level item.
        self.lines = [0, *(i + 1 for i, kind in enumerate(self.kinds) if kind == _NL)]
        self.items = [
            i for i in self.lines if not i or (self.kinds[i] in _STARTS_ITEM and not self.indent(i))
        ]

    def correct(self) -> None:
        """Report the reserved words that are bound as names, and change the kinds of their uses."""
        kinds = self.kinds
        # The first binding of each word in each item. The item of a global name is None.
        bound: dict[tuple[str, int | None], int] = {}
        for i, kind in enumerate(kinds):
            if kind in _KEYWORDS and self.binds(i):
                kinds[i] = _ID
                self.report(i)
                bound.setdefault((kind, None if self.is_global(i) else self.item(i)), i)
            elif kind == _ID and self.after(i) == "::" and self.is_false_field(i):
                bound.setdefault((CODE[self.word(i)], self.item(i)), i)
            elif kind == _ID and (word := self.word(i)) in CONSTRUCT_HELP and self.is_construct(i):
                message, advice = f"there is no `{word}` in Mesh", CONSTRUCT_HELP[word]
                self.problems.report(message, self.starts[i], self.ends[i], help=advice)
        for i, kind in enumerate(kinds if bound else ()):
            if kind in _KEYWORDS:
                binding = bound.get((kind, self.item(i)), bound.get((kind, None)))
                if binding is not None and (meant := self.use(i)) != kind:
                    kinds[i] = meant
                    self.report(binding)

    def report(self, i: int) -> None:
        word = self.word(i)
        self.problems.report(
            f"`{word}` is a reserved word and cannot be a name",
            self.starts[i],
            self.ends[i],
            label=RESERVED_LABEL,
            cause=SyntaxCause.RESERVED_WORD,
            help=f"choose another name, for example `{word}_`",
        )

    def is_construct(self, i: int) -> bool:
        """Return whether the name at `i` is meant as the keyword of another language."""
        if self.before(i) not in ("NL", "=", "->", "(", "do", "else", "return", "pub"):
            return False
        if self.word(i) == "cond":
            return self.after(i) == "do"
        return self.has_operand(i) and self.word(i + 1) != "as"

    # ------------------------------------------------------------ bindings

    def binds(self, i: int) -> bool:
        """Return whether the keyword at `i` is in a position where only a name can be meant."""
        kind, word, before, after = self.kinds[i], self.word(i), self.before(i), self.after(i)
        if self.is_defined(i):
            return True
        if kind in _CONSTANTS:
            if before == "NL" and after == "::" and self.in_struct(i):
                return True
            return word == "self" and self.binds_self(i)
        if before == "ID" and self.word(i - 1) == "as" and after in ("->", "when", "=", ")", ","):
            return True
        if CODE[before] in ENDS_OPERAND:
            return False
        if after in ("=", "::"):
            if word == "end" and before == "NL":
                return self.is_indented_as_statement(i)
            return word != "let" or before != "NL" or after == "::"
        if after == ":":
            return (word != "do" or "}" in self.rest(i)) and self.after(i + 1) != "NL"
        if before in ("let", "for"):
            # `let` or `for` may be the name, with a real keyword after it.
            return after == "in" or word not in ("do", "else", "end", "when", "and", "or")
        if self.is_imported(i):
            return True
        if after == "when" and (word in ("fn", "def") or not self.has_operand(i + 1)):
            return False
        if word == "fn" and after == "->":
            return before == "fn"
        if after in ("->", "when"):
            if before == "NL" and word == "after":
                return CODE["receive"] not in self.kinds[self.item(i) : i]
            if before == "NL":
                return word != "end" or self.is_indented_as_statement(i)
            return before == "fn" or CODE[before] in _BEFORE_ELEMENT
        if before == "fn" and after == ",":
            return True
        # List elements may be on separate lines.
        left = self.before(i - 1) if before == "NL" and i else before
        right = self.after(i + 1) if after == "NL" else after
        return (
            CODE[left] in _BEFORE_ELEMENT
            and CODE[right] in _AFTER_ELEMENT
            and (before != "NL" or left in ("(", "[", ","))
        )

    def binds_self(self, i: int) -> bool:
        """Return whether `self` is bound other than as an unannotated function parameter."""
        before, after, rest = self.before(i), self.after(i), self.rest(i)
        if before in ("let", "for", "fn") or after == "::" or (before, after) == ("NL", "->"):
            return True
        first = NAME[self.kinds[self.line(i)]]
        in_pattern = (first == "let" and "=" in rest) or (first == "ID" and "->" in rest)
        return in_pattern and before in ("(", ",") and after in (")", ",")

    def is_defined(self, i: int) -> bool:
        """Return whether `i` is the name in the header of a definition."""
        if CODE[self.before(i)] not in _DEFINITIONS:
            return False
        if self.before(i - 1) not in ("NL", "pub") and not self.follows_attribute(i - 1):
            return False
        after = self.after(i)
        if self.word(i) in ("do", "when") and after == "(":
            return self.is_adjacent(i)
        return after in ("(", "<", "=", "do")

    def follows_attribute(self, i: int) -> bool:
        """Return whether `i` comes after an attribute that starts its line."""
        return NAME[self.kinds[self.line(i)]] == "@" and self.before(i) in ("ID", ")")

    def is_imported(self, i: int) -> bool:
        """Return whether `i` is a name in `from … import`."""
        return self.kinds[self.item(i)] == CODE["FROM"] and (
            self.before(i) in ("import", ",", "(", "NL")
            and self.after(i) in (",", ")", "NL", "EOF")
        )

    def is_false_field(self, i: int) -> bool:
        """Return whether the lexer misread a parameter or pattern at line start as a field."""
        return self.word(i) in FIELDS and not self.in_struct(i)

    def in_struct(self, i: int) -> bool:
        return _STRUCT in self.kinds[self.item(i) : self.item(i) + 2]

    def is_global(self, i: int) -> bool:
        """Return whether other top-level items can use the name that is bound at `i`."""
        return self.is_defined(i) or NAME[self.kinds[self.item(i)]] in ("let", "FROM")

    # ------------------------------------------------------------ uses

    def use(self, i: int) -> str:
        """Return the token kind for a word that is both a keyword and a bound name.

        The result is ERROR if it is ambiguous, because an error expression checks as any type.
        """
        kind, word, before, after = self.kinds[i], self.word(i), self.before(i), self.after(i)
        if CODE[before] in ENDS_OPERAND:
            return kind
        if kind in _CONSTANTS or word in ("break", "continue"):
            return _ERROR
        if after == "(" and word in ("spawn", "send", "not", "return"):
            return _ERROR
        if word == "return" and after in ("NL", "end", "else"):
            return _ERROR
        return kind if self.is_keyword(i) else _ID

    def is_keyword(self, i: int) -> bool:
        """Return whether the neighbours of `i` fit its meaning as a keyword."""
        word, before, after = self.word(i), self.before(i), self.after(i)
        is_operand = CODE[before] in _NEEDS_OPERAND
        in_header = CODE[before] in _OPERATORS | _CONDITIONS or before == "in"
        if word in ("end", "else"):
            if before == "NL":
                return not self.is_indented_as_statement(i)
            if before in ("do", "else"):
                return after not in ("end", "else") and CODE[after] not in _OPERATORS
            return not is_operand and before not in ("->", "return")
        if word == "do":
            if after == "NL" and before in ("->", ">"):
                return self.indent(i + 2) > self.indent(i) or self.after(i + 1) == "end"
            return before in ("receive", "terminate", "fn") or (
                before in ("->", ">") and self.has_operand(i)
            )
        if word in ("receive", "terminate") or (word == "fn" and after in ("do", "->")):
            return after in ("do", "->") and not in_header
        if word == "json":
            return after == "{"
        if after == "(" and self.is_adjacent(i):
            rest = self.rest(i)
            if word == "fn":
                return "->" in rest or "do" in rest
            if word == "let":
                return "=" in rest
            return self.kinds[i] in _CONDITIONS and "do" in rest and not in_header
        return self.has_operand(i)

    def has_operand(self, i: int) -> bool:
        """Return whether another operand follows `i`, and not an index or a subtraction."""
        after = self.after(i)
        if after in ("(", "["):
            return not self.is_adjacent(i)
        if after == "-":
            return self.is_adjacent(i + 1) and not self.is_adjacent(i)
        if self.kinds[i + 1] == self.kinds[i]:
            return self.word(i) not in _INFIX
        return CODE[after] in _STARTS_OPERAND

    def is_indented_as_statement(self, i: int) -> bool:
        """Return whether the line that starts at `i` is indented too far to close a block."""
        indent = self.indent(i)
        at = bisect_right(self.lines, i) - 2
        previous = at
        while at >= 0 and self.indent(self.lines[at]) > indent:
            at -= 1
        if at < 0:
            return False
        if self.indent(self.lines[at]) < indent:
            return True
        opens = self.before(self.lines[at + 1] - 1) in ("do", "else", "->", "|")
        return not opens and (at == previous or NAME[self.kinds[self.lines[at]]] == "let")

    # ------------------------------------------------------------ tokens

    def word(self, i: int) -> str:
        return self.text[self.starts[i] : self.ends[i]]

    def before(self, i: int) -> str:
        return NAME[self.kinds[i - 1]] if i > 0 else "NL"

    def after(self, i: int) -> str:
        return NAME[self.kinds[i + 1]] if i + 1 < len(self.kinds) else "EOF"

    def is_adjacent(self, i: int) -> bool:
        """Return whether the next token follows without a space."""
        return self.ends[i] == self.starts[i + 1]

    def rest(self, i: int) -> set[str]:
        """Return the names of the token kinds between `i` and the end of its line."""
        line = bisect_right(self.lines, i)
        end = self.lines[line] if line < len(self.lines) else len(self.kinds)
        return {NAME[kind] for kind in self.kinds[i + 1 : end]}

    def line(self, i: int) -> int:
        return self.lines[bisect_right(self.lines, i) - 1]

    def item(self, i: int) -> int:
        return self.items[bisect_right(self.items, i) - 1]

    def indent(self, i: int) -> int:
        """Return the column of the first token in the line of `i`."""
        return self.problems.source.position(self.starts[self.line(i)])[1] - 1
