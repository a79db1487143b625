"""Suggestions that map names, types and keywords from other languages to Mesh."""

from functools import lru_cache

from meshc.diagnostics.suggest import suggest

_PRINT = "use `println(text)` to print a string"
_LENGTH = "write `List.length(items)`, `String.length(text)` or `Map.size(map)`"
_TEXT = 'use interpolation to convert a value to a string: `"${value}"`'
_NULL = "use an Option for a value that may be missing: `Some(value)` or `None`"
_FAILURE = "Mesh has no exceptions: return `Err(reason)`, or call `panic(message)`"
_WAITING = "Mesh has no async syntax: call the function directly, or use `spawn` for concurrency"
_INPUT = "use `IO.next_line()` to read a line of input"
_SHELL = "write `[a, b]` for a list, or `%{key => value}` for a map"

STRING_PREFIX_HELP = {
    "f": 'a string has no `f` prefix; interpolate with `"${value}"`',
    "r": "there are no raw strings; write `\\\\` for a backslash, or `~r/pattern/` for a regex",
    "b": 'there are no byte strings; write `"text".to_bytes()`',
}
"""The help for each string prefix of Python."""

# Values and functions.
_NAMES: dict[str, str] = {
    **dict.fromkeys(("null", "NULL", "undefined", "nothing", "void"), _NULL),
    **dict.fromkeys(("printf", "puts", "echo", "print_line", "writeln", "putStrLn"), _PRINT),
    **dict.fromkeys(("console", "say", "write", "log", "System"), _PRINT),
    **dict.fromkeys(("len", "length", "size", "count", "strlen"), _LENGTH),
    **dict.fromkeys(("str", "string", "text", "to_str", "toString", "format"), _TEXT),
    **dict.fromkeys(("throw", "raise", "fail", "error", "exception", "except"), _FAILURE),
    **dict.fromkeys(("try", "catch", "rescue", "finally"), _FAILURE),
    **dict.fromkeys(("async", "await", "go"), _WAITING),
    **dict.fromkeys(("input", "gets", "read_line", "readline", "getLine"), _INPUT),
    **dict.fromkeys(("list", "array", "Array", "vec", "dict", "hash_map"), _SHELL),
    **dict.fromkeys(("kill", "exit_process"), "write `Process.exit(pid, reason)`"),
    "spawn_monitor": "call `spawn`, and then `Process.monitor(pid)`",
    "this": "the receiver of a method is called `self`",
    "int": "use `String.to_int(text)`, which returns an Option, or `Float.to_int(x)`",
    "parse_int": "use `String.to_int(text)`, which returns an Option",
    "float": "use `String.to_float(text)`, which returns an Option, or `Int.to_float(n)`",
    "range": "a range is written `a..b`",
    "sleep": "write `Timer.sleep(milliseconds)`",
    "lambda": "a closure is written `fn x -> … end`",
    "new": "create a struct with `Name { field: value }`",
    "push": "write `List.append(items, item)`, which returns a new list",
    "Just": "the variant is called `Some`",
    "Nothing": "the variant is called `None`",
    "Right": "the variant is called `Ok`",
    "Success": "the variant is called `Ok`",
    "Left": "the variant is called `Err`",
    "Error": "the variant is called `Err`",
    "Failure": "the variant is called `Err`",
}

_TYPES: dict[str, str] = {
    **dict.fromkeys(("Integer", "Long", "Number", "Int64", "Int32", "int64", "i64"), "Int"),
    **dict.fromkeys(("Double", "Real", "double", "f64", "Float64"), "Float"),
    **dict.fromkeys(("Str", "Text", "Char", "str", "char", "text"), "String"),
    **dict.fromkeys(("Boolean", "boolean", "Logical"), "Bool"),
    **dict.fromkeys(("Void", "void", "Nil", "Null", "nil", "unit", "Nothing"), "()"),
    **dict.fromkeys(("Array", "Vector", "Vec", "Sequence", "Slice"), "List<T>"),
    **dict.fromkeys(("Dict", "HashMap", "Dictionary", "Hash", "Table"), "Map<K, V>"),
    **dict.fromkeys(("Maybe", "Optional"), "Option<T>"),
    **dict.fromkeys(("Either", "Try"), "Result<T, E>"),
    **dict.fromkeys(("Function", "Func", "Lambda", "Closure", "Callable"), "Fun(A) -> R"),
    **dict.fromkeys(("Symbol", "Keyword"), "Atom"),
    **dict.fromkeys(("Process", "Actor", "ActorRef"), "Pid<M>"),
}

# Keywords that start a definition or statement in other languages, and their Mesh equivalents.
_KEYWORDS: dict[str, str] = {
    **dict.fromkeys(("class", "record", "structure", "object"), "struct"),
    **dict.fromkeys(("enum", "union", "data", "variant", "newtype", "typedef"), "type"),
    **dict.fromkeys(("function", "func", "fun", "defn", "proc", "method", "sub"), "fn"),
    **dict.fromkeys(("protocol", "typeclass", "trait"), "interface"),
    **dict.fromkeys(("implement", "implements", "implementation", "instance", "extend"), "impl"),
    **dict.fromkeys(("namespace", "package", "defmodule"), "module"),
    **dict.fromkeys(("use", "using", "require", "include"), "import"),
    **dict.fromkeys(("switch", "select"), "case"),
    **dict.fromkeys(("foreach", "each"), "for"),
    "process": "actor",
    "unless": "if not",
    "until": "while not",
    "loop": "while true",
    "var": "let",
    "val": "let",
    "const": "let",
}


def help_for_name(name: str) -> list[str]:
    """Return help for a value or function name from another language, if it is recognized."""
    advice = _NAMES.get(name)
    return [advice] if advice else []


def help_for_type(name: str) -> list[str]:
    """Return help for a type name from another language, if it is recognized."""
    mesh_name = _TYPES.get(name)
    return [f"the type is called `{mesh_name}`"] if mesh_name else []


def keyword_for(word: str) -> str | None:
    """Return the Mesh equivalent of a keyword from another language, or None."""
    return _KEYWORDS.get(word)


@lru_cache(maxsize=4096)
def misspelt_keyword(word: str, keywords: tuple[str, ...]) -> str | None:
    """Return the keyword that `word` is probably a misspelling of, or None.

    Short words must match more closely, because many of them are valid identifiers.
    """
    return suggest(word, keywords, 1 if len(word) < 6 else 2)
