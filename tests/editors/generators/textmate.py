"""The TextMate grammar, which VS Code, Sublime Text, IntelliJ and websites read."""

from typing import Any

from meshc.syntax.builder.decorators import DECORATORS
from meshc.syntax.literals import UNICODE_ESCAPE
from meshc.tools.highlighting import token_classes

Rule = dict[str, Any]


def grammar() -> Rule:
    """Return the grammar as a JSON value. Rules are listed in the order in which they are tried."""
    code = ("comments", "literals", "strings", "declarations", "names", "words", "operators")
    return {
        "$schema": "https://raw.githubusercontent.com/martinring/tmlanguage/master/tmlanguage.json",
        "name": "Mesh",
        "scopeName": "source.mesh",
        "fileTypes": ["mpl"],
        "patterns": [{"include": "#code"}],
        "repository": {
            "code": {"patterns": [{"include": f"#{name}"} for name in code]},
            "comments": {"patterns": _comments()},
            "block_comment": _block_comment(),
            "strings": {"patterns": [_string('"""', "triple"), _string('"', "double")]},
            "interpolation": _interpolation(),
            "braces": {"begin": r"\{", "end": r"\}", "patterns": _INSIDE},
            "literals": {"patterns": _literals()},
            "declarations": {"patterns": _declarations()},
            "names": {"patterns": _names()},
            "words": {"patterns": _words()},
            "operators": {"patterns": _operators()},
        },
    }


_INSIDE = [{"include": "#braces"}, {"include": "#code"}]


def _match(pattern: str, scope: str) -> Rule:
    return {"match": pattern, "name": f"{scope}.mesh"}


def _parts(pattern: str, *scopes: str) -> Rule:
    """Return a rule that assigns a scope to each capture group of `pattern`."""
    captures = {str(at): {"name": f"{scope}.mesh"} for at, scope in enumerate(scopes, 1) if scope}
    return {"match": pattern, "captures": captures}


def _comments() -> list[Rule]:
    return [
        {"include": "#block_comment"},
        _match(r"##!.*$", "comment.line.documentation.module"),
        _match(r"##.*$", "comment.line.documentation"),
        _match(r"#.*$", "comment.line.hash"),
    ]


def _block_comment() -> Rule:
    inside = [{"include": "#block_comment"}]
    return {"begin": "#=", "end": "=#", "name": "comment.block.mesh", "patterns": inside}


def _string(quote: str, kind: str) -> Rule:
    inside = [
        _match(rf"{UNICODE_ESCAPE}|\\.", "constant.character.escape"),
        {"include": "#interpolation"},
    ]
    name = f"string.quoted.{kind}.mesh"
    # The last three quotes of a longer run close a heredoc.
    end = '"{3,}' if kind == "triple" else quote
    return {"begin": quote, "end": end, "name": name, "patterns": inside}


def _interpolation() -> Rule:
    edge = "punctuation.section.interpolation"
    return {
        "begin": r"[#$]\{",
        "end": r"\}",
        "name": "meta.interpolation.mesh",
        "beginCaptures": {"0": {"name": f"{edge}.begin.mesh"}},
        "endCaptures": {"0": {"name": f"{edge}.end.mesh"}},
        "patterns": _INSIDE,
    }


def _literals() -> list[Rule]:
    return [
        _match(r"~r/(?:[^/\\]|\\.)*/[A-Za-z]*", "string.regexp"),
        _match(r":[a-z_]\w*", "constant.language.atom"),
        _match(r"\b0[xX][0-9a-fA-F_]*", "constant.numeric.hex"),
        _match(r"\b0[bB][01_]*", "constant.numeric.binary"),
        _match(r"\b0[oO][0-7_]*", "constant.numeric.octal"),
        _match(
            r"\b[0-9][0-9_]*(?:\.[0-9][0-9_]*(?:[eE][+-]?[0-9][0-9_]*)?|[eE][+-]?[0-9][0-9_]*)",
            "constant.numeric.float",
        ),
        _match(r"\b[0-9][0-9_]*", "constant.numeric.integer"),
    ]


def _declarations() -> list[Rule]:
    annotation, group = "storage.modifier.annotation", "punctuation.section.group"
    return [
        _parts(
            r"(@)(cluster)\b(?:(\()\s*([0-9]+)\s*(\)))?",
            "punctuation.definition.annotation",
            f"{annotation}.cluster",
            f"{group}.begin",
            "constant.numeric.integer",
            f"{group}.end",
        ),
        *(
            _parts(rf"(@)({word})\b", "punctuation.definition.annotation", f"{annotation}.{word}")
            for word in DECORATORS
            if word != "cluster"
        ),
        # The lookahead excludes closures such as `fn row -> …`.
        _parts(
            r"\b(fn|def)\s+([a-z_]\w*)(?=\s*[(<=]|\s+do\b)",
            "keyword.declaration",
            "entity.name.function",
        ),
        _parts(
            rf"^\s*({'|'.join(token_classes.TESTS)})(?=\s*\(.*\)\s*do\b)", "keyword.declaration"
        ),
        _parts(rf"^\s*({'|'.join(token_classes.AROUND_TESTS)})(?=\s+do\b)", "keyword.declaration"),
        _parts(r"^\s*(assert_receive)\b(?!\s*\()", "keyword.declaration"),
        _parts(r"^\s*(child)(?=\s+[a-z_]\w*\s+do\b)", "keyword.declaration"),
        _parts(r"\b(receive)\s+(matching)\b", "keyword.operator", "keyword.operator"),
        _parts(r"\b(spawn)\s+(grouped)\b", "keyword.operator", "keyword.operator"),
        _parts(
            rf"(?<=:: )({'|'.join(token_classes.OWNERSHIP)})(?= +[A-Z(])", "keyword.declaration"
        ),
        _parts(r"\b(deriving)(?=\s*\()", "keyword.declaration"),
        _parts(r"\b(watch)(?=\s+[A-Z])", "keyword.declaration"),
        _parts(r"^\s*(from)(?=\s+[A-Z])", "keyword.control"),
        _parts(r"\b(as)(?=\s+[A-Za-z_])", "keyword.operator"),
    ]


def _names() -> list[Rule]:
    dot = "punctuation.accessor"
    return [
        _parts(
            r"\b([A-Z]\w*)(\.)([a-z_]\w*)(?=\s*\()",
            "entity.name.type.module",
            dot,
            "entity.name.function",
        ),
        _parts(r"(?<!\.)(\.)([a-z_]\w*)(?=\s*\()", dot, "entity.name.function"),
        _parts(r"(?<!\.)(\.)([a-z_]\w*)", dot, "variable.other.member"),
        # Keywords can be names of fields.
        _match(rf"\b(?:{'|'.join(token_classes.KEYS)})(?=[ \t]*::)", "variable.other.member"),
        _match(r"\b[a-z_]\w*(?=:\s)", "variable.other.member"),
    ]


def _words() -> list[Rule]:
    return [
        _match(_one_of(token_classes.CONTROL), "keyword.control"),
        _match(_one_of(token_classes.DECLARATIONS), "keyword.declaration"),
        _match(_one_of(token_classes.OPERATORS), "keyword.operator"),
        _match(_one_of(token_classes.CONSTANTS), "constant.language"),
        _match(_one_of(token_classes.TYPES), "support.type"),
        _match(_one_of(token_classes.VARIANTS), "support.function"),
        _match(r"\b[A-Z]\w*", "entity.name.type"),
        _match(r"\b[a-z_]\w*", "variable.other"),
    ]


def _operators() -> list[Rule]:
    kinds = {
        r"\|[0-9]*>": "pipe",
        r"&&": "logical.and",
        r"\|\|": "logical.or",
        r"\.\.": "range",
        r"<>": "diamond",
        r"\+\+": "concat",
        r"=>": "arrow.fat",
        r"->": "arrow",
        r"::": "annotation",
        r"==|!=|<=|>=|<|>": "comparison",
        r"[-+*/%](?!\{)": "arithmetic",
        r"=": "assignment",
        r"\?": "try",
    }
    return [_match(pattern, f"keyword.operator.{kind}") for pattern, kind in kinds.items()]


def _one_of(words: tuple[str, ...]) -> str:
    """Return a regular expression that matches any of the words."""
    return rf"\b(?:{'|'.join(words)})\b"
