"""Documents of types, patterns and expressions without blocks."""

from __future__ import annotations

from parsimonious.nodes import Node

from meshc.syntax.token_kinds import CODE, kind_set
from meshc.tools.formatter.document import SPREAD, Nest, Part, Raw, on_one_line, row
from meshc.tools.formatter.lists import ARGUMENTS, INLINE, LITERAL, Element, ListRules, Shape

_PIPE, _RANGE, _DOT, _NOT = CODE["|>"], CODE[".."], CODE["."], CODE["not"]
_PREFIXES = kind_set("- ! not")
_STAGES = frozenset((_PIPE, CODE["SLOT"]))


class ExpressionRules(ListRules):
    """Types, patterns, operators, literals and calls."""

    # ------------------------------------------------------------ types

    def on_type_args(self, n: Node) -> Part:
        return self.listed(n)

    def on_type_tuple(self, n: Node) -> Part:
        """`(A, B)?`, `() ! E`"""
        *_, option, error = n.children
        return self.with_blanks(row(self.listed(n), self.part(option)), error)

    def on_type_fun(self, n: Node) -> Part:
        """`Fun(A) -> B`"""
        name, *_, arrow, result = n.children
        return row(
            self.part(name), self.listed(n, 1), " ", self.part(arrow), " ", self.part(result)
        )

    def on_fun_paren(self, n: Node) -> Part:
        """`(A) -> B`"""
        return row(self.listed(n), " ", self.spaced(n.children[3:], "__"))

    # ------------------------------------------------------------ patterns

    def on_pat_name(self, n: Node) -> Part:
        path, end = n.children
        blank = " " if end.children and end.children[0].expr.name == "pat_fields" else ""
        return row(self.part(path), blank, self.part(end))

    def on_pat_tuple(self, n: Node) -> Part:
        return self.listed(n)

    on_pat_args = on_pat_list = on_pat_tuple

    def on_pat_fields(self, n: Node) -> Part:
        opening, fields, closing = n.children
        shape = Shape(pad=" " if fields.children else "")
        return self.bracketed(opening, self.elements(fields), closing, shape)

    # ------------------------------------------------------------ operators

    def on_simple(self, n: Node) -> Part:
        """Plain operands with prefix operators, fields and binary operators, which are one
        match."""
        index, end, kinds = n.start, n.end, self.kinds
        if end - index == 1:
            return self.token(index)
        operands: list[Part] = []
        operators: list[int] = []
        while True:
            parts: list[Part] = []
            while kinds[index] in _PREFIXES:
                parts.append(self.token(index))
                if kinds[index] == _NOT:
                    parts.append(" ")
                index += 1
            parts.append(self.token(index))
            index += 1
            while index < end and kinds[index] == _DOT:
                parts += [self.token(index), self.token(index + 1)]
                index += 2
            operands.append(row(*parts))
            if index >= end:
                return self.chain(operands, operators)
            operators.append(index)
            index += 1

    def on_full(self, n: Node) -> Part:
        first, more = n.children
        operands = [self.part(first)]
        operators = []
        for one in more.children:
            operator, operand = one.children
            operators.append(operator.start)
            operands.append(self.part(operand))
        return self.chain(operands, operators)

    def chain(self, operands: list[Part], operators: list[int]) -> Part:
        """Operands with binary operators between them. If one of them is `|>`, every stage of the
        pipe has a line of its own."""
        kinds = self.kinds
        piped = any(kinds[operator] == _PIPE for operator in operators)
        first = [operands[0]]
        stages = first
        for operator, operand in zip(operators, operands[1:], strict=True):
            if kinds[operator] == _RANGE:
                stages += [self.token(operator), operand]
                continue
            if piped and kinds[operator] in _STAGES:
                if stages is first:
                    stages = []
                stages.append(SPREAD)
            else:
                stages.append(" ")
            stages += [self.token(operator), " ", operand]
        return row(*first) if stages is first else row(*first, Nest(row(*stages)))

    def on_unary(self, n: Node) -> Part:
        prefixes, postfix = n.children
        parts: list[Part] = []
        for prefix in prefixes.children:
            parts.append(self.token(prefix.start))
            if self.kinds[prefix.start] == _NOT:
                parts.append(" ")
        return row(*parts, self.part(postfix))

    def on_postfix(self, n: Node) -> Part:
        primary, suffixes = n.children
        parts = [self.part(primary)]
        for suffix in suffixes.children:
            if suffix.expr.name == "struct_body":
                parts.append(" ")
            parts.append(self.part(suffix))
        return row(*parts)

    # ------------------------------------------------------------ literals

    def on_string(self, n: Node) -> Part:
        """Text is copied; what stands in holes is on one line if that is possible at all."""
        opening, inside, closing = n.children
        parts = [self.part(opening)]
        for piece in inside.children:
            if piece.expr.name != "hole":
                parts.append(Raw(self.word(piece.start)))
                continue
            hole = row(*map(self.part, piece.children))
            text = on_one_line(hole)
            parts.append(hole if text is None else Raw(text))
        parts.append(self.part(closing))
        text = on_one_line(row(*parts))
        if text is None:
            return row(*parts)
        return Raw(text) if "\n" in text or "\r" in text else text

    def on_paren(self, n: Node) -> Part:
        opening, inside, closing = n.children
        elements = self.elements(inside)
        shape = ARGUMENTS if len(elements) > 1 else INLINE
        return self.bracketed(opening, elements, closing, shape)

    def on_list(self, n: Node) -> Part:
        opening, inside, closing = n.children
        return self.bracketed(opening, self.elements(inside), closing, LITERAL)

    def on_map(self, n: Node) -> Part:
        """`%{"a" => 1}`, `%{base | a: 1}`"""
        opening, body, closing = n.children
        if not body.children:
            return self.bracketed(opening, [], closing)
        first, rest = body.children[0].children
        if rest.expr.name == "update":
            bar, fields = rest.children
            before = row(self.part(first), " ", self.part(bar))
            elements = self.elements(fields)
        else:
            before = ""
            arrow, value, more, comma = rest.children
            commas = [one.start for one in more.children]
            last = comma.start if comma.start < comma.end else None
            entries = [(first, arrow, value), *((one.children[1],) for one in more.children)]
            elements = [Element(*pair) for pair in zip(entries, [*commas, last], strict=True)]
        return self.bracketed(opening, elements, closing, LITERAL, before=before)

    def on_json_body(self, n: Node) -> Part:
        opening, fields, closing = n.children
        shape = LITERAL._replace(pad=" " if fields.children else "")
        return self.bracketed(opening, self.elements(fields), closing, shape)

    def on_struct_body(self, n: Node) -> Part:
        """Two or more fields have a line each."""
        opening, fields, closing = n.children
        elements = self.elements(fields)
        shape = Shape(spread=len(elements) > 1, pad=" " if elements else "")
        return self.bracketed(opening, elements, closing, shape)

    def on_bar_params(self, n: Node) -> Part:
        """`|a, b|`; two bars without a blank between them would be an operator."""
        opening, names, closing = n.children
        inside = self.part(names) if names.children else " "
        return row(self.part(opening), inside, self.part(closing))
