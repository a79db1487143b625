"""Generation of the syntax file for Vim and Neovim."""

from meshc.tools.highlighting import token_classes

LINKS = {
    "Comment": "Comment",
    "BlockComment": "Comment",
    "Documentation": "SpecialComment",
    "String": "String",
    "Text": "String",
    "Escape": "SpecialChar",
    "HoleEdge": "Special",
    "Regex": "String",
    "Atom": "Constant",
    "Number": "Number",
    "Annotation": "PreProc",
    "Control": "Statement",
    "Declaration": "Keyword",
    "Operator": "Operator",
    "Constant": "Boolean",
    "BuiltIn": "Type",
    "Variant": "Constant",
    "Type": "Type",
    "Function": "Function",
}
"""The standard highlight group that each syntax group links to."""


def _any(group: tuple[str, ...]) -> str:
    return rf"\<\%({_or(group)}\)\>"


def _or(group: tuple[str, ...]) -> str:
    return r"\|".join(group)


def syntax() -> str:
    """Return the contents of the syntax file. If several patterns match, the last one wins."""
    matches = [
        ("Type", r"\<\u\w*\>"),
        ("BuiltIn", _any(token_classes.TYPES)),
        ("Variant", _any(token_classes.VARIANTS)),
        ("Control", _any(token_classes.CONTROL)),
        ("Declaration", _any(token_classes.DECLARATIONS)),
        ("Operator", _any(token_classes.OPERATORS)),
        ("Constant", _any(token_classes.CONSTANTS)),
        ("Control", r"^\s*\zsfrom\ze\s\+\u"),
        ("Control", r"\<as\ze\s\+\u"),
        ("Operator", r"\%(\<receive\s\+\)\@<=matching"),
        ("Operator", r"\%(\<spawn\s\+\)\@<=grouped"),
        ("Declaration", r"\<watch\ze\s\+\u"),
        ("Declaration", rf"\%(:: \)\@<={_any(token_classes.OWNERSHIP)}\ze \+[A-Z(]"),
        ("Declaration", r"\<deriving\ze\s*("),
        ("Declaration", rf"^\s*\zs\%({_or(token_classes.TESTS)}\)\ze\s*(.*)\s*do\>"),
        ("Declaration", rf"^\s*\zs\%({_or(token_classes.AROUND_TESTS)}\)\ze\s\+do\>"),
        ("Key", rf"{_any(token_classes.KEYS)}\ze\s*::"),
        ("Key", r"\<[a-z_]\w*\ze:\%(\s\|$\)"),
        ("Function", r"\%(\<\%(fn\|def\)\s\+\)\@<=[a-z_]\w*\ze\%(\s*[(<=]\|\s\+do\>\)"),
        ("Member", r"\.\@1<!\.[a-z_]\w*"),
        ("Atom", r":\@1<!:[a-z_]\w*"),
        ("Number", r"\<\d[0-9_]*\%(\.\d[0-9_]*\)\=\%([eE][+-]\=\d\+\)\="),
        ("Number", r"\<0\%([xX][0-9a-fA-F_]*\|[bB][01_]*\|[oO][0-7_]*\)"),
        ("Annotation", r"@\w\+"),
        ("Regex", r"\~r/\%([^/\\]\|\\.\)*/\a*"),
        ("Comment", r"#=\@!.*"),
        ("Documentation", r"##.*"),
    ]
    lines = [
        '" Generated from the lexer tables by tests.editors.generators.vim.',
        'if exists("b:current_syntax")',
        "  finish",
        "endif",
        "syntax case match",
        *(f"syntax match mesh{group} +{pattern}+" for group, pattern in matches),
        "syntax region meshBlockComment start=+#=+ end=+=#+ contains=meshBlockComment",
        "syntax region meshBraces start=+{+ end=+}+ transparent contains=TOP",
        r"syntax match meshEscape +\\u{\x\{1,6}}\|\\.+ contained",
        "syntax region meshHole matchgroup=meshHoleEdge start=+[#$]{+ end=+}+ contained "
        "contains=TOP",
        'syntax region meshString start=+"+ end=+"+ contains=meshEscape,meshHole',
        r'syntax region meshText start=+"""+ end=+"\{3,}+ contains=meshEscape,meshHole',
        "syntax sync fromstart",
        *(f"highlight default link mesh{group} {style}" for group, style in LINKS.items()),
        'let b:current_syntax = "mesh"',
    ]
    return "\n".join(lines) + "\n"
