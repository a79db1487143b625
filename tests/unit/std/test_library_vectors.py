"""Test vectors for the standard library: expressions and their interpolated output."""

import os
import sys
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

VECTORS = r"""
String.length("añb👍")                                  | 4
String.slice("Übermut", 1, 5)                           | berm
String.slice("abc", -4, 99)                             | abc
String.slice("abc", 2, 1).length()                      | 0
String.split("k=v=", "=").length()                      | 3
String.join(["x", "", "y"], "+")                        | x++y
String.replace("banana", "an", "AN")                    | bANANa
String.to_upper("straße")                               | STRASSE
Math.round(-0.5)                                        | -1
Math.floor(-1.5)                                        | -2
Math.max(2.5, 1.5)                                      | 2.5
Float.to_int(-7.9)                                      | -7
Int.to_float(3)                                         | 3.0
[1, 2] ++ [3]                                           | [1, 2, 3]
List.take([7, 8, 9], -1)                                | []
List.drop([7, 8, 9], 2)                                 | [9]
List.sort([3, 1, 2], fn(a, b) -> b - a end)             | [3, 2, 1]
List.flat_map([1, 2], fn n -> [n, n * 10] end)          | [1, 10, 2, 20]
List.reduce(["a", "b"], "", fn(acc, s) -> acc <> s end) | ab
List.all([], fn n -> n > 0 end)                         | true
Map.keys(Map.put(Map.put(%{"b" => 1}, "a", 2), "b", 3)) | [b, a]
Map.merge(%{1 => "x"}, %{2 => "y", 1 => "z"})           | %{1 => z, 2 => y}
Map.delete(%{"k" => 1}, "nope")                         | %{k => 1}
Set.union(Set.from_list([2, 1, 2]), Set.from_list([3, 1])) | #{2, 1, 3}
Set.difference(Set.from_list([5, 6, 7]), Set.from_list([6])) | #{5, 7}
Range.to_list(Range.new(2, 5))                          | [2, 3, 4]
Range.length(Range.new(5, 2))                           | 0
Queue.peek(Queue.push(Queue.push(Queue.new(), 4), 9))   | 4
Iter.from([1, 2, 3, 4]) |> Iter.skip(1) |> Iter.map(fn n -> n * n end) |> Iter.sum() | 29
Iter.from([9, 8]) |> Iter.enumerate() |> Map.collect()  | %{0 => 9, 1 => 8}
Iter.from(["p", "q"]) |> String.collect()               | pq
JSON.encode_string("tab\there \"q\"")                   | "tab\there \"q\""
JSON.encode_map(%{"z" => "1", "a" => "2"})              | {"a":"2","z":"1"}
JSON.get("{\"n\":1.50,\"o\":{\"b\":2,\"a\":[]}}", "o")   | {"a":[],"b":2}
JSON.get("{\"n\":1.50}", "n")                           | 1.5
JSON.get("[1]", "n").length()                           | 0
Regex.replace(r1, "me@home", "$2 at \${1}x")            | home at mex
Regex.split(r2, " a  b ")                               | [, a, b, ]
Regex.is_match(r3, "end\n")                             | false
Crypto.sha256("mesh")                                   | \
d30ca7a7a32bf5772dc5eb2a2e7bd35737eff795ad74f2479b359716b59abdfa
Crypto.hmac_sha256("k", "mesh")                         | \
7ecb67d3741aaa219ff93c246d96b5745acad1feb374b5d7f464ec9db333dcbc
Base64.encode("hi?>")                                   | aGk/Pg==
Base64.encode_url("hi?>")                               | aGk_Pg
Hex.encode("é")                                         | c3a9
1.hash()                                                | -8517097267634966620
42.hash()                                               | -55488592825689361
"mesh".hash()                                           | 4838001395392124604
true.hash()                                             | -5808592057526012372
Pair { a: 1, b: 2 }.hash()                              | 2814214074664713915
String.to_int(" +12\n")                                 | Some(12)
String.to_float("-.5e1")                                | Some(-5.0)
Regex.captures(r4, "b")                                 | Some([b, , b])
Base64.decode("aGk")                                    | Ok(hi)
Base64.decode_url("aGk=")                               | Err(invalid base64)
Hex.decode("ff")                                        | Err(invalid utf-8)
iso("2024-03-10 08:00:00.9999+02:00")                   | Ok(2024-03-10T06:00:00.999900Z)
iso("2024-03-10T08:00:00")                              | Err(invalid ISO 8601 datetime)
before_the_epoch()                                      | Ok((1969-12-31T23:59:59.999Z, 0))
Some(2).map(fn n -> n * 10 end)                             | Some(20)
String.to_int("x").unwrap_or(7)                             | 7
Some("12").and_then(String.to_int)                          | Some(12)
String.to_int("x").ok_or("no number")                       | Err(no number)
Err("a").map_err(String.to_upper)                           | Err(A)
Result.all([Ok(1), Err("b"), Err("c")])                     | Err(b)
List.frequencies(["b", "a", "b"])                           | %{b => 2, a => 1}
List.group_by([3, 1, 2, 5], fn n -> n % 2 end)              | %{1 => [3, 1, 5], 0 => [2]}
List.chunk([1, 2, 3, 4, 5], 2)                              | [[1, 2], [3, 4], [5]]
List.windows([1, 2, 3, 4], 3)                               | [[1, 2, 3], [2, 3, 4]]
List.uniq([3, 1, 3, 2, 1])                                  | [3, 1, 2]
List.dedup([1, 1, 2, 1])                                    | [1, 2, 1]
List.partition([1, 2, 3, 4], fn n -> n > 2 end)             | ([3, 4], [1, 2])
List.max(["b", "c", "a"])                                   | Some(c)
List.min_by(["bb", "c", "a"], String.length)                | Some(c)
List.min([])                                                | None
List.at([7, 8], 2)                                          | None
List.filter_map(["1", "x", "3"], String.to_int)             | [1, 3]
List.index_of(["a", "b", "b"], "b")                         | Some(1)
Range.step(0..10, 3)                                        | [0, 3, 6, 9]
Range.step(0..5, -2)                                        | [4, 2, 0]
Map.update(%{"a" => 1}, "b", 5, fn n -> n + 1 end)          | %{a => 1, b => 5}
Map.update(%{"a" => 1}, "a", 5, fn n -> n + 1 end)          | %{a => 2}
Map.filter(%{"a" => 1, "b" => 2}, fn _, v -> v > 1 end)     | %{b => 2}
Map.merge_with(%{"a" => 1}, %{"b" => 3, "a" => 2}, fn x, y -> x + y end) | %{a => 3, b => 3}
DateTime.parse("31.1.2024 8:05", "%d.%m.%Y %H:%M").unwrap().to_iso8601() | 2024-01-31T08:05:00.000Z
DateTime.new(2024, 1, 31).unwrap().add_months(1).format("%A, %-d %B %Y") | Thursday, 29 February 2024
DateTime.new(2024, 7, 1).unwrap().format("%H:%M %z", "Europe/Berlin") | 02:00 +0200
DateTime.new(2024, 3, 10).unwrap().weekday()                | 7
Url.encode("a b/é+")                                        | a%20b%2F%C3%A9%2B
Url.decode_query("q=a+b%26c&n=1")                           | %{q => a b&c, n => 1}
0 :: 1 :: [2] ++ [3]                                        | [0, 1, 2, 3]
for (i, (a, _)) in List.enumerate([(5, "x"), (6, "y")]) do i * 10 + a end | [5, 16]
File.read("/nonexistent")                               | \
Err(No such file or directory (os error 2))
"""  # noqa: E501 (one vector per line)

PRELUDE = """
struct Pair do
  a :: Int
  b :: Int
end

fn iso(text :: String) -> String!String do
  Ok(DateTime.to_iso8601(DateTime.from_iso8601(text)?))
end

fn before_the_epoch() -> Result<(String, Int), String> do
  let t = DateTime.from_unix_ms(-1)?
  Ok((DateTime.to_iso8601(t), DateTime.to_unix_secs(t)))
end
"""

REGEXES = r"""
  let r1 = ~r/(\w+)@(\w+)/
  let r2 = ~r/\s+/
  let r3 = ~r/^end$/
  let r4 = ~r/(a)|(b)/
"""


def test_expressions_print_the_expected_output(tmp_path: Path) -> None:
    rows = [row.rsplit(" | ", 1) for row in VECTORS.strip().replace("\\\n", "").splitlines()]
    body = "".join(f'  println("${{{expression.strip()}}}")\n' for expression, _ in rows)
    path = tmp_path / "vectors.mpl"
    path.write_text(f"{PRELUDE}\nfn main() do\n{REGEXES}{body}end\n")
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        env={**os.environ, "XDG_CACHE_HOME": str(tmp_path / "cache")},
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert done.stderr == ""
    printed = done.stdout.splitlines()
    found = dict(zip((expression for expression, _ in rows), printed, strict=True))
    assert found == {expression: output.strip() for expression, output in rows}
    assert len(rows) >= 59
