"""Test vectors for strings, numbers and dates."""

from pathlib import Path

from tests.unit.std.library_examples import outcomes

VECTORS = r"""
String.lines("a\r\n\nb\n")                                   | [a, , b]
String.words(" two  words\n")                                | [two, words]
String.chars("añ👍")                                         | [a, ñ, 👍]
String.split_once("k=v=w", "=")                              | Some((k, v=w))
String.pad_start("7", 3, "0")                                | 007
String.pad_end("ab", 7, "xyz")                               | abxyzxy
String.index_of("añb", "b")                                  | Some(2)
String.remove_suffix("a.mpl.mpl", ".mpl")                    | a.mpl
String.codes("Añ")                                           | [65, 241]
Float.format(1234.5, 2, ",")                                 | 1,234.50
Float.format(2.675, 2)                                       | 2.68
Float.format(-0.001, 2)                                      | 0.00
Int.format(-1234567, " ")                                    | -1 234 567
Int.modulo(-7, 3)                                            | 2
Int.pow(3, 40)                                               | -6289078614652622815
Int.to_base(-255, 16)                                        | -ff
Int.from_base("1011", 2)                                     | Some(11)
DateTime.parse("31.1.2024 8:05", "%d.%m.%Y %H:%M")?.to_iso8601() | 2024-01-31T08:05:00.000Z
DateTime.new(2024, 1, 31)?.add_months(1).format("%A, %-d %B %Y") | Thursday, 29 February 2024
DateTime.new(2024, 7, 1)?.format("%H:%M %z", "Europe/Berlin") | 02:00 +0200
DateTime.new(2024, 3, 10)?.weekday()                         | 7
String.to_decimal("0.10").unwrap() + String.to_decimal("0.2").unwrap() | 0.30
Decimal.div(Decimal.from(2), Decimal.from(3), 4)             | 0.6667
"""


def test_expressions_print_the_expected_output(tmp_path: Path) -> None:
    rows = [[part.strip() for part in row.rsplit(" | ", 1)] for row in VECTORS.strip().splitlines()]
    functions = [
        f'fn v{number}() -> String!String do\n  Ok("${{{expression}}}")\nend\n'
        for number, (expression, _) in enumerate(rows)
    ]
    calls = [f'  println(" ${{v{number}()}}")\n' for number in range(len(rows))]
    printed, _ = outcomes(f"{''.join(functions)}fn main() do\n{''.join(calls)}end\n", tmp_path)
    found = dict(zip((expression for expression, _ in rows), printed, strict=True))
    assert found == {expression: f" Ok({output})" for expression, output in rows}
