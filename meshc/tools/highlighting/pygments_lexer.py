"""The Pygments lexer, registered as `mesh`, for syntax highlighting in Sphinx and MkDocs."""

from pygments.lexer import RegexLexer, bygroups, include, words
from pygments.token import (
    Comment,
    Keyword,
    Name,
    Number,
    Operator,
    Punctuation,
    String,
    Text,
)

from meshc.syntax.literals import UNICODE_ESCAPE
from meshc.tools.highlighting import token_classes as known


class MeshLexer(RegexLexer):  # type: ignore[misc]
    """The Pygments lexer for Mesh source code."""

    name = "Mesh"
    aliases = ("mesh",)
    filenames = ("*.mpl",)

    tokens = {  # noqa: RUF012
        "root": [
            (r"\s+", Text),
            (r"#=", Comment.Multiline, "comment"),
            (r"##.*", Comment.Special),
            (r"#.*", Comment.Single),
            (r"~r/(?:[^/\\]|\\.)*/[A-Za-z]*", String.Regex),
            (r"::", Operator),
            (r":[a-z_]\w*", String.Symbol),
            (r'"""', String.Double, "triple"),
            (r'"', String.Double, "string"),
            (r"0[xX][0-9a-fA-F_]*", Number.Hex),
            (r"0[bB][01_]*", Number.Bin),
            (r"0[oO][0-7_]*", Number.Oct),
            (r"[0-9][0-9_]*(?:\.[0-9][0-9_]*(?:[eE][+-]?[0-9]+)?|[eE][+-]?[0-9]+)", Number.Float),
            (r"[0-9][0-9_]*", Number.Integer),
            (r"(@)(\w+)", bygroups(Punctuation, Name.Decorator)),
            (
                r"(fn|def)(\s+)([a-z_]\w*)(?=\s*[(<=]|\s+do\b)",
                bygroups(Keyword.Declaration, Text, Name.Function),
            ),
            (rf"(?:{'|'.join(known.TESTS)})(?=\s*\(.*\)\s*do\b)", Keyword.Declaration),
            (rf"(?:{'|'.join(known.AROUND_TESTS)})(?=\s+do\b)", Keyword.Declaration),
            (r"(receive)(\s+)(matching)\b", bygroups(Keyword, Text, Keyword)),
            (r"(spawn)(\s+)(grouped)\b", bygroups(Keyword, Text, Keyword)),
            (r"deriving(?=\s*\()", Keyword.Declaration),
            (r"watch(?=[ \t]+[A-Z])", Keyword.Declaration),
            (r"(?:from|as)(?=\s+[A-Z])", Keyword.Namespace),
            (rf"(?<=:: )(?:{'|'.join(known.OWNERSHIP)})(?= +[A-Z(])", Keyword.Declaration),
            (r"\.\.", Operator),
            (r"(\.)([a-z_]\w*)(?=\s*\()", bygroups(Punctuation, Name.Function)),
            (r"(\.)([a-z_]\w*)", bygroups(Punctuation, Name.Attribute)),
            (rf"(?:{'|'.join(known.KEYS)})(?=[ \t]*::)", Name.Attribute),
            (r"[a-z_]\w*(?=:\s)", Name.Attribute),
            (words((*known.CONTROL, *known.OPERATORS), suffix=r"\b"), Keyword),
            (words(known.DECLARATIONS, suffix=r"\b"), Keyword.Declaration),
            (words(known.CONSTANTS, suffix=r"\b"), Keyword.Constant),
            (words(known.TYPES, suffix=r"\b"), Keyword.Type),
            (words(known.VARIANTS, suffix=r"\b"), Name.Builtin),
            (r"[A-Z]\w*", Name.Class),
            (r"[a-z_]\w*", Name),
            (r"\{", Punctuation, "braces"),
            (r"\|[0-9]*>|[-+*/%=<>!&|?]+", Operator),
            (r"[()\[\],;.:@}]", Punctuation),
        ],
        "comment": [
            (r"#=", Comment.Multiline, "#push"),
            (r"=#", Comment.Multiline, "#pop"),
            (r"[^#=]+|[#=]", Comment.Multiline),
        ],
        "braces": [(r"\}", Punctuation, "#pop"), include("root")],
        "hole": [(r"\}", String.Interpol, "#pop"), include("root")],
        "string": [(r'"', String.Double, "#pop"), include("text")],
        "triple": [(r'"{3,}', String.Double, "#pop"), (r'"', String.Double), include("text")],
        "text": [
            (rf"{UNICODE_ESCAPE}|\\.", String.Escape),
            (r"[#$]\{", String.Interpol, "hole"),
            (r'[^"\\#$]+|[#$\\]', String.Double),
        ],
    }
