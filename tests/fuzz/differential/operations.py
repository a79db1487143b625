"""Typed table of the operators and standard library calls that generated programs use."""

import re
from functools import cache
from typing import NamedTuple

from tests.fuzz.differential.model import Type

A, B, K = PLACEHOLDERS = Type("A"), Type("B"), Type("K")
"""Type variables: `A` and `B` match any type, and `K` matches any key type."""

# Columns: weight, result, parameters, Mesh code. `$0` is the first argument.
# A parameter with `!` gets a bounded value. One with `~` gets a small index.
_TABLE = """
6 | Int | Int Int | ($0 + $1)
2 | Int | Int Int | ($0 - $1)
3 | Int | Int Int | ($0 * $1)
2 | Int | Int | ($0 % 3)
1 | Int | Int | ($0 / 2)
1 | Int | Int Int | ($0 / $1)
1 | Int | Int Int | ($0 % $1)
1 | Int | Int | (-$0)
1 | Int | Int | Math.abs($0)
1 | Int | Int Int | Math.max($0, $1)
1 | Int | Int Int | Int.bit_xor($0, $1)
1 | Int | Int | Int.shift_left($0, 61)
3 | Int | List<A> | List.length($0)
2 | Int | List<Int> | List.sum($0)
1 | Int | List<A> Fun<A,Bool> | List.count($0, $1)
2 | Int | Map<K,A> | Map.size($0)
2 | Int | Set<K> | Set.size($0)
2 | Int | Queue<A> | Queue.size($0)
1 | Int | String | String.length($0)
2 | Float | Float Float | ($0 + $1)
1 | Float | Float Float | ($0 * $1)
1 | Float | Int | Int.to_float($0)
4 | Bool | Int Int | ($0 < $1)
2 | Bool | Int Int | ($0 >= $1)
3 | Bool | Int Int | ($0 == $1)
4 | Bool | Int | ($0 % 2 == 0)
1 | Bool | Bool Bool | ($0 and $1)
1 | Bool | Bool Bool | ($0 or $1)
1 | Bool | Bool | (not $0)
2 | Bool | List<A> | List.is_empty($0)
1 | Bool | List<K> K | List.contains($0, $1)
1 | Bool | List<K> List<K> | ($0 == $1)
1 | Bool | List<A> Fun<A,Bool> | List.any($0, $1)
1 | Bool | List<A> Fun<A,Bool> | List.all($0, $1)
3 | Bool | Map<K,A> K | Map.has_key($0, $1)
3 | Bool | Set<K> K | Set.contains($0, $1)
2 | Bool | Queue<A> | Queue.is_empty($0)
1 | Bool | Option<A> | Option.is_some($0)
8 | String | String !String | ($0 <> $1)
2 | String | !String String | ($0 <> $1)
2 | String | String String | String.slice($0 <> $1, 0, 12)
1 | String | String | String.to_upper($0)
2 | String | Int | Int.to_string($0)
1 | String | !List<String> | List.join($0, ",")
14 | List<A> | List<A> A | List.append($0, $1)
4 | List<A> | List<A> A | List.prepend($0, $1)
7 | List<A> | List<A> A | ($1 :: $0)
3 | List<A> | List<A> !List<A> | ($0 ++ $1)
1 | List<A> | !List<A> List<A> | ($0 ++ $1)
2 | List<A> | List<A> A | ($0 ++ [$1])
4 | List<A> | List<A> ~Int A | List.set($0, $1, $2)
1 | List<A> | List<A> | List.tail($0)
2 | List<A> | List<A> | List.reverse($0)
1 | List<A> | List<A> ~Int | List.take($0, $1)
2 | List<A> | List<A> ~Int | List.drop($0, $1)
1 | List<A> | List<A> ~Int | List.slice($0, $1, 4)
1 | List<A> | A | List.repeat($0, 4)
5 | List<A> | List<B> Fun<B,A> | List.map($0, $1)
2 | List<A> | List<A> Fun<A,Bool> | List.filter($0, $1)
1 | List<A> | List<A> Fun<A,Bool> | List.take_while($0, $1)
1 | List<A> | List<A> Fun<A,Int> | List.sort_by($0, $1)
1 | List<A> | List<B> Fun<B,Option<A>> | List.filter_map($0, $1)
1 | List<A> | !List<B> !Fun<B,List<A>> | List.flat_map($0, $1)
1 | List<A> | Map<K,A> | Map.values($0)
1 | List<K> | Map<K,A> | Map.keys($0)
1 | List<K> | Set<K> | Set.to_list($0)
1 | List<K> | List<K> | List.sort($0)
1 | List<String> | String | String.split($0, ",")
3 | List<Tuple<A,B>> | List<A> List<B> | List.zip($0, $1)
3 | List<Tuple<Int,A>> | List<A> | List.enumerate($0)
3 | List<Tuple<K,A>> | Map<K,A> | Map.to_list($0)
12 | Map<K,A> | Map<K,A> K A | Map.put($0, $1, $2)
3 | Map<K,A> | Map<K,A> K | Map.delete($0, $1)
4 | Map<K,A> | Map<K,A> K A Fun<A,A> | Map.update($0, $1, $2, $3)
1 | Map<K,A> | Map<K,A> Map<K,A> | Map.merge($0, $1)
1 | Map<K,A> | Map<K,B> Fun<B,A> | Map.map_values($0, $1)
2 | Map<K,List<A>> | List<A> Fun<A,K> | List.group_by($0, $1)
10 | Set<K> | Set<K> K | Set.add($0, $1)
3 | Set<K> | Set<K> K | Set.remove($0, $1)
1 | Set<K> | Set<K> Set<K> | Set.union($0, $1)
1 | Set<K> | Set<K> Set<K> | Set.difference($0, $1)
1 | Set<K> | List<K> | Set.from_list($0)
10 | Queue<A> | Queue<A> A | Queue.push($0, $1)
1 | Queue<A> | Queue<A> | Tuple.second(Queue.pop($0))
4 | Option<A> | A | Some($0)
3 | Option<A> | List<A> ~Int | List.at($0, $1)
2 | Option<A> | List<A> Fun<A,Bool> | List.find($0, $1)
3 | Option<A> | Map<K,A> K | Map.find($0, $1)
2 | Option<A> | Option<B> Fun<B,A> | Option.map($0, $1)
1 | Option<A> | Option<B> Fun<B,Option<A>> | Option.and_then($0, $1)
1 | Option<A> | Result<A> | Result.ok($0)
9 | Option<Tuple<A,Queue<A>>> | Queue<A> | Queue.try_pop($0)
4 | Result<A> | A | Ok($0)
2 | Result<A> | Option<A> String | Option.ok_or($0, $1)
2 | Result<A> | Result<B> Fun<B,A> | Result.map($0, $1)
1 | Result<A> | Result<B> Fun<B,Result<A>> | Result.and_then($0, $1)
2 | Tuple<List<A>,List<A>> | List<A> Fun<A,Bool> | List.partition($0, $1)
2 | A | List<A> ~Int | List.get($0, $1)
1 | A | List<A> | List.head($0)
1 | A | List<A> | List.last($0)
3 | A | Map<K,A> K A | Map.get_or($0, $1, $2)
1 | A | Map<K,A> K | Map.get($0, $1)
1 | A | Queue<A> | Queue.peek($0)
2 | A | Option<A> A | Option.unwrap_or($0, $1)
2 | A | Result<A> A | Result.unwrap_or($0, $1)
"""


class Operation(NamedTuple):
    """A row of the table. `marks` has the `!` or `~` of each parameter, or an empty string."""

    weight: int
    result: Type
    params: tuple[Type, ...]
    marks: tuple[str, ...]
    code: str


def _parse_type(tokens: list[str]) -> Type:
    name, args = tokens.pop(0), []
    if tokens[:1] == ["<"]:
        while tokens.pop(0) != ">":
            args.append(_parse_type(tokens))
    return Type(name, tuple(args))


def _parse_row(row: str) -> Operation:
    weight, result, params, code = row.split(" | ")
    words = [result, *params.split()]
    types = [_parse_type(re.findall(r"\w+|[<,>]", word)) for word in words]
    marks = tuple(word[0] if word[0] in "!~" else "" for word in words[1:])
    return Operation(int(weight), types[0], tuple(types[1:]), marks, code)


_OPERATIONS = [*map(_parse_row, _TABLE.strip().splitlines())]


def is_key(type_: Type) -> bool:
    """Return whether generated maps and sets may have keys of this type."""
    return all(part.name in ("Int", "String", "Tuple") for part in type_.parts())


def unify(pattern: Type, type_: Type, bindings: dict[Type, Type]) -> bool:
    """Extend `bindings` so that `pattern` equals `type_`, and return whether that is possible."""
    if pattern in PLACEHOLDERS:
        return (pattern != K or is_key(type_)) and bindings.setdefault(pattern, type_) == type_
    return (
        pattern.name == type_.name
        and len(pattern.args) == len(type_.args)
        and all(unify(*pair, bindings) for pair in zip(pattern.args, type_.args, strict=True))
    )


@cache
def producing(type_: Type) -> list[tuple[Operation, dict[Type, Type]]]:
    """Return the operations that can return `type_`, with the bindings that this requires."""
    candidates: list[tuple[Operation, dict[Type, Type]]] = [(each, {}) for each in _OPERATIONS]
    return [
        (each, bindings) for each, bindings in candidates if unify(each.result, type_, bindings)
    ]
