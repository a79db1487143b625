"""Suggestions that map library function names from other languages to their Mesh equivalents."""

from collections.abc import Callable, Collection, Sequence
from functools import cache

from meshc.diagnostics.suggest import change, normalize_name, suggestion_for

# Foreign name -> Mesh candidates. The first candidate that the module defines is suggested.
_MEANINGS: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("len", "count", "size", "length"), ("length", "size")),
    **dict.fromkeys(("push", "push_back", "add"), ("append", "add", "push", "put")),
    **dict.fromkeys(("set", "insert", "update", "store"), ("put", "add", "append")),
    **dict.fromkeys(("remove", "erase", "del", "discard"), ("delete", "remove")),
    **dict.fromkeys(("includes", "member", "has", "exists"), ("contains", "has_key")),
    **dict.fromkeys(("contains_key", "containsKey", "key"), ("has_key",)),
    **dict.fromkeys(("first", "front", "car", "hd"), ("head", "first", "peek")),
    **dict.fromkeys(("rest", "cdr", "tl"), ("tail",)),
    **dict.fromkeys(("fold", "foldl", "inject", "fold_left"), ("reduce",)),
    **dict.fromkeys(("select", "where", "keep"), ("filter",)),
    **dict.fromkeys(("collect", "transform", "each", "for_each", "foreach"), ("map",)),
    **dict.fromkeys(("bind", "and_then", "flatMap", "concat_map"), ("flat_map",)),
    **dict.fromkeys(("upper", "uppercase", "upcase", "to_uppercase"), ("to_upper",)),
    **dict.fromkeys(("lower", "lowercase", "downcase", "to_lowercase"), ("to_lower",)),
    **dict.fromkeys(("strip", "lstrip", "rstrip"), ("trim",)),
    **dict.fromkeys(("substring", "substr", "sub", "char_at"), ("slice", "replace")),
    **dict.fromkeys(("begins_with", "has_prefix", "prefix"), ("starts_with",)),
    **dict.fromkeys(("has_suffix", "suffix"), ("ends_with",)),
    **dict.fromkeys(("gsub", "replace_all"), ("replace",)),
    **dict.fromkeys(("parse_int", "parse", "toInt"), ("to_int", "parse")),
    **dict.fromkeys(("str", "to_str", "string", "show", "inspect", "repr"), ("to_string",)),
    **dict.fromkeys(("skip", "slice"), ("drop", "take", "skip")),
    **dict.fromkeys(("enqueue", "append"), ("push", "put", "add")),
    **dict.fromkeys(("dequeue", "shift"), ("pop",)),
    **dict.fromkeys(("random", "rand", "uuid"), ("uuid4",)),
    **dict.fromkeys(("now", "today", "current"), ("utc_now",)),
    **dict.fromkeys(("match", "matches", "test"), ("is_match",)),
    **dict.fromkeys(("exec", "find", "search", "groups"), ("captures",)),
    **dict.fromkeys(("open", "load", "slurp", "read_to_string"), ("read",)),
    **dict.fromkeys(("unlink", "rm"), ("delete", "unlink")),
    **dict.fromkeys(("gets", "readline", "read", "input"), ("next_line",)),
    **dict.fromkeys(("var", "getenv", "lookup"), ("get",)),
    **dict.fromkeys(("decode", "from_string", "loads"), ("parse", "decode")),
    **dict.fromkeys(("dumps", "stringify", "to_json"), ("encode",)),
    **dict.fromkeys(("listen", "start", "run"), ("serve",)),
    **dict.fromkeys(("patch", "handle"), ("route",)),
    "delete": ("on_delete",),
    "put": ("on_put",),
    "request": ("build",),
    **dict.fromkeys(("kill", "stop", "terminate"), ("exit", "stop")),
}

# Operations that Mesh provides in another module or through dedicated syntax.
_ELSEWHERE: dict[tuple[str, str], str] = {
    ("IO", "println"): "call `println` without a module name",
    ("IO", "print"): "call `print` without a module name",
    ("IO", "write"): "call `print` without a module name",
    ("Int", "parse"): "use `String.to_int` to parse a number",
    ("Int", "from_string"): "use `String.to_int` to parse a number",
    ("Float", "parse"): "use `String.to_float` to parse a number",
    ("Float", "from_string"): "use `String.to_float` to parse a number",
    **{
        ("Int", name): "use `Float.to_int(x)` to truncate a Float, `Math.round(x)` to round it, "
        "or `String.to_int(text)` to parse a number"
        for name in ("from", "of", "new", "from_float", "round", "trunc", "truncate")
    },
    ("Int", "from_decimal"): "use `Decimal.to_int`, which returns an Option",
    ("Float", "from_int"): "use `Int.to_float` to convert an Int",
    ("Float", "from_decimal"): "use `Decimal.to_float` to convert a Decimal",
    ("Decimal", "from_int"): "use `Decimal.from` to convert an Int",
    ("Decimal", "from_string"): "use `String.to_decimal` to parse a number",
    ("Decimal", "from_float"): "use `String.to_decimal` to parse the text of the Float",
    **{
        ("String", name): 'use `String.from(value)`, or interpolation: `"${value}"`'
        for name in ("from_int", "from_float", "from_bool", "of", "new")
    },
    ("Decimal", "parse"): "use `String.to_decimal` to parse a number",
    (
        "Decimal",
        "new",
    ): "use `String.to_decimal` to parse a number, or `Decimal.from` to convert an Int",
    ("String", "concat"): "use `<>` to concatenate strings",
    ("String", "append"): "use `<>` to concatenate strings",
    ("List", "push"): "use `xs.append(x)` to append an element, or `x :: xs` to prepend one",
    ("List", "reject"): "use `filter` with `not` in the predicate",
    ("Iter", "to_list"): "use `iterator.collect()` to create a list",
    ("List", "each"): "write `for x in xs do … end`",
    ("List", "for_each"): "write `for x in xs do … end`",
    ("List", "foreach"): "write `for x in xs do … end`",
    ("Process", "send"): "call `send(pid, message)` without a module name",
    ("Process", "spawn"): "call `spawn(actor, …)` without a module name",
    ("Pid", "send"): "`send` is not a method: call `send(pid, message)`",
    ("Process", "reply"): "call `send(reply, value)` with the reply address",
    ("Service", "reply"): "call `send(reply, value)` with the reply address",
    ("Tcp", "send"): "a socket is a pid: call `send(socket, Text(text))`",
    ("Tcp", "close"): 'a socket is a pid: call `send(socket, Close(""))`',
    **{
        ("Ws", name): f"accept the socket with `Ws.upgrade`, and {advice}"
        for name, advice in {
            "on_bytes": "receive `Binary(data)` frames in its owner",
            "send_bytes": "call `send(socket, Binary(data))`",
            "protocol": "call `Ws.subprotocol(socket)`",
            "close": "call `send(socket, Close(reason))`",
            "broadcast_bytes": "call `Group.publish(sockets, Binary(data))`",
            "broadcast_bytes_except": "publish the sender with the data to a `Group` of the "
            "owners, so that each owner can skip its own messages",
        }.items()
    },
    ("Process", "sleep"): "use `Timer.sleep`",
    ("Http", "put"): "build the request with `Http.build(:put, url)` and send it with `Http.send`",
    (
        "Http",
        "delete",
    ): "build the request with `Http.build(:delete, url)` and send it with `Http.send`",
    **{
        (owner, name): f"did you mean `Math.{name}`?"
        for owner in ("Int", "Float")
        for name in ("abs", "min", "max", "clamp", "sqrt", "floor", "ceil")
    },
}


# Standard library functions and their names in other languages, regardless of module.
_FUNCTION_ALIASES = """
List.frequencies: count_by counter tally histogram most_common
List.group_by: groupby bucket
List.uniq: unique distinct remove_duplicates
List.chunk: chunk_every chunks batched sized_chunk each_slice
List.windows: window sliding pairwise each_cons
List.partition: split_with
List.at: fetch
List.prepend: cons push_front unshift
List.set: replace_at update_at put_at
List.filter_map: compact_map choose
List.find_map: find_value pick
List.repeat: duplicate replicate fill
List.find_index: position
List.enumerate: with_index indexed
Option.unwrap_or: get_or get_or_else with_default value_or unwrap_or_else
Option.and_then: then bind try
Result.map_err: map_error
Option.ok_or: to_result ok_or_else
Map.update: upsert alter entry setdefault put_new get_and_update
Map.merge_with: combine union_with
Map.get_or: get_default fetch_or
String.chars: graphemes characters runes codepoints
String.words: fields split_whitespace
String.lines: splitlines split_lines
String.pad_start: pad_leading pad_left rjust lpad zfill
String.pad_end: pad_trailing pad_right ljust rpad
String.repeat: duplicate times
String.split_once: cut partition
String.index_of: find index position search
String.remove_prefix: trim_prefix strip_prefix
String.remove_suffix: trim_suffix strip_suffix
String.codes: ord to_charlist
String.from_codes: chr from_char_code
Float.format: to_fixed fixed sprintf float_to_binary
Int.modulo: rem_euclid floor_mod
Int.to_base: hex bin oct radix
Int.from_base: parse_int
Random.int: rand randint randrange uniform gen_range intn
Random.pick: choice sample random_element
Timer.now_ms: monotonic_time perf_counter elapsed since millis
DateTime.format: strftime
DateTime.parse: strptime
DateTime.weekday: day_of_week isoweekday
exit: halt quit abort
IO.next_line: gets input readline
IO.inspect: dbg debug dump pp
File.lines: stream open readlines each_line
File.list: ls listdir read_dir readdir
File.make_dir: mkdir mkdir_p makedirs create_dir_all
File.delete_all: rm_rf rmtree remove_all
Command.run: cmd exec system popen shell
Url.encode: quote escape percent_encode
Url.decode: unquote unescape
Json.decode: loads unmarshal from_str
Json.find: pointer dig get_in
Regex.find_all: scan findall matches find_iter
"""

# Standard library modules and their names in other languages.
_MODULES = """
List: enum seq array vec slices itertools
Map: dict hashmap hash keyword counter
Set: mapset hashset
Int: integer strconv
Option: maybe
Result: either
Job: task
Env: system os sys
DateTime: date time naivedatetime calendar instant
Log: logger logging slog
Url: uri urllib
File: dir filepath pathlib simplifile
Command: subprocess shell port
"""


# (function, wrong argument count) -> the function that the user probably intended.
_WITH_OTHER_COUNT = {
    ("List.count", 1): "List.length",
    ("String.split", 1): "String.words",
    ("Map.get", 3): "Map.get_or",
    ("Map.merge", 3): "Map.merge_with",
    ("String.to_int", 2): "Int.from_base",
    ("Math.round", 2): "Float.round",
    ("Random.int", 2): "Random.int(1..7)",
}


_DESTRUCTURING_HELP = {
    "Option": "match on it with `case`: `Some(x) -> …` and `None -> …`",
    "Result": "match on it with `case`: `Ok(x) -> …` and `Err(e) -> …`; `?` propagates errors",
    "Tuple": "destructure the tuple with a pattern: `let (a, b) = …`",
}


@cache
def _folded_meanings() -> dict[str, tuple[str, ...]]:
    return {normalize_name(name): meant for name, meant in _MEANINGS.items()}


@cache
def _table(text: str) -> dict[str, list[str]]:
    """Parse `mesh_name: alias …` lines into a map from normalized alias to Mesh names."""
    meant: dict[str, list[str]] = {}
    for line in text.strip().splitlines():
        ours, _, words = line.partition(": ")
        for word in words.split():
            meant.setdefault(normalize_name(word), []).append(ours)
    return meant


def help_for_module(module: str, member: str, exists: Callable[[str], bool]) -> list[str]:
    """Return help for `module.member` if `module` is a module name from another language.

    `exists` tests whether the standard library defines a function.
    """
    if normalize_name(module) in ("genserver", "agent"):
        return ["use a `service` for a stateful process"]
    owners = _table(_MODULES).get(normalize_name(module), [])
    if not owners:
        return []
    names = [f"{owner}.{member}" for owner in owners] + _table(_FUNCTION_ALIASES).get(
        normalize_name(member), []
    )
    closest = next((name for name in names if exists(name)), owners[0])
    return [suggestion_for(closest)]


def suggest_for_arity(function: str, arguments: int) -> str | None:
    """Return the function to suggest for a call with the wrong argument count, or None.

    This covers calls whose argument count would be valid in other languages.
    """
    return _WITH_OTHER_COUNT.get((function, arguments))


def listing(owner: str, names: Sequence[str]) -> str:
    """Return a help line that lists up to eight members of `owner`."""
    names_text = ", ".join(f"`{name}`" for name in names[:8])
    return f"`{owner}` has {names_text}{', …' if len(names) > 8 else ''}"


def help_for_contents(owner: str) -> list[str]:
    """Return help on destructuring a value of type `owner`, if that requires a pattern."""
    return [_DESTRUCTURING_HELP[owner]] if owner in _DESTRUCTURING_HELP else []


def help_for_member(
    owner: str,
    name: str,
    members: Collection[str],
    prefix: str = "",
    exists: Callable[[str], bool] | None = None,
) -> list[str]:
    """Return help for a missing member whose name is common in other languages.

    Args:
        owner: The type or module that lacks the member.
        name: The missing member.
        members: The members of `owner`.
        prefix: Text to show before a suggested member.
        exists: Tests whether the standard library defines a function. If set, functions from other
            modules can be suggested.
    """
    elsewhere = _ELSEWHERE.get((owner, name))
    if elsewhere is not None:
        return [elsewhere]
    called = _table(_FUNCTION_ALIASES).get(normalize_name(name), [])
    owner_aliases = [ours.partition(".")[2] for ours in called if ours.startswith(f"{owner}.")]
    for ours in (
        *owner_aliases,
        *(_MEANINGS.get(name, ()) or _folded_meanings().get(normalize_name(name), ())),
    ):
        if ours in members and ours != name:
            return [change(f"did you mean `{prefix}{ours}`?", ours)]
    other = next(filter(exists, called), None) if exists is not None else None
    return [f"did you mean `{other}`?"] if other is not None else []
