"""JSON parsing: valid documents, syntax error messages and canonical output."""

import subprocess
import sys

import pytest

from meshrt.values import Panic
from meshrt.values.json.canonical import canonical
from meshrt.values.json.encode import json_float, json_string
from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import MAX_DEPTH, JsonSyntaxError, Reader

INVALID = [
    ('{"a":}', "expected value at line 1 column 6"),
    ("", "EOF while parsing a value at line 1 column 0"),
    ("  ", "EOF while parsing a value at line 1 column 2"),
    ('{"a":1}x', "trailing characters at line 1 column 8"),
    ("1 1", "trailing characters at line 1 column 3"),
    ("{a:1}", "key must be a string at line 1 column 2"),
    ("{1:1}", "key must be a string at line 1 column 2"),
    ("[1,]", "trailing comma at line 1 column 4"),
    ('{"a":1,}', "trailing comma at line 1 column 8"),
    ("[1 2]", "expected `,` or `]` at line 1 column 4"),
    ('{"a":1 "b":2}', "expected `,` or `}` at line 1 column 8"),
    ('{"a" 1}', "expected `:` at line 1 column 6"),
    ("[", "EOF while parsing a list at line 1 column 1"),
    ("[1", "EOF while parsing a list at line 1 column 2"),
    ("[1,", "EOF while parsing a value at line 1 column 3"),
    ("{", "EOF while parsing an object at line 1 column 1"),
    ('{"a"', "EOF while parsing an object at line 1 column 4"),
    ('{"a":', "EOF while parsing a value at line 1 column 5"),
    ('{"a":1', "EOF while parsing an object at line 1 column 6"),
    ('{"a":1,', "EOF while parsing an object at line 1 column 7"),
    ("tru", "EOF while parsing a value at line 1 column 3"),
    ("trux", "expected ident at line 1 column 4"),
    ("nUll", "expected ident at line 1 column 2"),
    ("NaN", "expected value at line 1 column 1"),
    ("[Infinity]", "expected value at line 1 column 2"),
    ("-Infinity", "invalid number at line 1 column 2"),
    ("'a'", "expected value at line 1 column 1"),
    ("\ufeff1", "expected value at line 1 column 3"),
    ("// x\n1", "expected value at line 1 column 1"),
    ("01", "invalid number at line 1 column 2"),
    ("-", "EOF while parsing a value at line 1 column 1"),
    ("-a", "invalid number at line 1 column 2"),
    ("+1", "expected value at line 1 column 1"),
    ("1.", "EOF while parsing a value at line 1 column 2"),
    ("1.e5", "invalid number at line 1 column 3"),
    (".5", "expected value at line 1 column 1"),
    ("1e", "EOF while parsing a value at line 1 column 2"),
    ("1e+x", "invalid number at line 1 column 4"),
    ('"abc', "EOF while parsing a string at line 1 column 4"),
    ('"\\', "EOF while parsing a string at line 1 column 2"),
    ('"\\q"', "invalid escape at line 1 column 3"),
    ('"\\u12"', "EOF while parsing a string at line 1 column 6"),
    ('"\\u12g4"', "invalid escape at line 1 column 7"),
    ('"\\ud800"', "unexpected end of hex escape at line 1 column 8"),
    ('"\\ud800\\n"', "unexpected end of hex escape at line 1 column 9"),
    ('"\\udc00"', "lone leading surrogate in hex escape at line 1 column 7"),
    ('"\\ud800\\u0041"', "lone leading surrogate in hex escape at line 1 column 13"),
    ("[\n1,\n  x]", "expected value at line 3 column 3"),
    ('"é" é', "trailing characters at line 1 column 7"),
    ("[" * 128, "recursion limit exceeded at line 1 column 128"),
    ("[" * 100_000, "recursion limit exceeded at line 1 column 128"),
    ('{"a":' * 64 + "[" * 64, "recursion limit exceeded at line 1 column 384"),
]


@pytest.mark.parametrize(("text", "message"), INVALID, ids=lambda value: value[:20])
def test_invalid_json_reports_message_and_position(text: str, message: str) -> None:
    with pytest.raises(JsonSyntaxError) as caught:
        parse(text)
    assert str(caught.value) == message


def test_control_character_in_string_is_rejected() -> None:
    with pytest.raises(JsonSyntaxError) as caught:
        parse('"a\tb"')
    assert "control character" in str(caught.value)
    assert str(caught.value).endswith(" at line 1 column 3")


VALID = [
    (" [ ] ", "[]"),
    ('\t{ "b" : 1 ,\r\n "a" : { } }\n', '{"a":{},"b":1}'),
    ('{"a":1,"b":2,"a":3}', '{"a":3,"b":2}'),
    ("[true,false,null]", "[true,false,null]"),
    ("[1.0, 1e2, -0, -0.0, 0]", "[1.0,100.0,-0.0,-0.0,0]"),
    ("[9223372036854775807, -9223372036854775808]", "[9223372036854775807,-9223372036854775808]"),
    ("[1.50, 0.10000000000000000000, 4.9E-300, 0e999]", "[1.5,0.1,4.9e-300,0.0]"),
    *(
        (number, number)
        for number in (
            *("9223372036854775808", "-9223372036854775809", "1" + "0" * 22, "9" * 5000),
            *("1e400", "-1e-400", "4.9e-324", "1e" + "9" * 5000, "9007199254740993.0"),
            *("0.1234567890123456789", "1.0000000000000000001", "0.30000000000000004"),
        )
    ),
    (r'"\"\\\/\b\f\n\r\t\u0041"', r'"\"\\/\b\f\n\r\tA"'),
    (r'"\u0000\u001f\u007f"', '"\\u0000\\u001f\x7f"'),
    (r'"\ud83d\ude00é"', '"😀é"'),
    ('"\u2028"', '"\u2028"'),
    ("[" * 127 + "]" * 127, "[" * 127 + "]" * 127),
    (
        '["' + "]" * 200 + '","' + "[" * 200 + '\\""]',
        '["' + "]" * 200 + '","' + "[" * 200 + '\\""]',
    ),
    ("[" + "[]," * 500 + "[]]", "[" + "[]," * 500 + "[]]"),
]


@pytest.mark.parametrize(("text", "expected"), VALID, ids=lambda value: value[:20])
def test_valid_json_has_a_canonical_form(text: str, expected: str) -> None:
    assert canonical(parse(text)) == expected
    # The strict parser, which the C fast path usually bypasses, must agree.
    assert canonical(Reader(text).document()) == expected
    assert canonical(parse(expected)) == expected
    # Integers in longer documents take a different code path.
    assert canonical(parse(text[0] + " " * 300 + text[1:] if text[0] == "[" else text)) == expected


def test_brackets_in_strings_do_not_bypass_the_depth_limit() -> None:
    for hidden in ('"]"', '"\\"]"', '"\\\\", "]"', '"[\\"]\\\\"'):
        text = ("[" + hidden + ",") * 200 + "1" + "]" * 200
        with pytest.raises(JsonSyntaxError, match="recursion limit"):
            parse(text)


@pytest.mark.parametrize("number", ["nan", "inf", "-inf"])
def test_encoding_a_number_that_is_not_finite_panics(number: str) -> None:
    with pytest.raises(Panic, match=r"^cannot encode \S+ as JSON"):
        json_float(float(number))


@pytest.mark.parametrize(
    ("number", "text"),
    [
        (4.0, "4.0"),
        (95.5, "95.5"),
        (1e15, "1000000000000000.0"),
        (9999999999999998.0, "9999999999999998.0"),
        (1e16, "1e+16"),
        (1.2345678901234568e17, "1.2345678901234568e+17"),
        (1e21, "1e+21"),
        (1e300, "1e+300"),
        (1e-4, "0.0001"),
        (1e-5, "0.00001"),
        (-1.25e-5, "-0.0000125"),
        (1e-6, "1e-6"),
        (1.234e-6, "1.234e-6"),
        (-2.5e-10, "-2.5e-10"),
        (5e-324, "5e-324"),
        (0.0, "0.0"),
        (-0.0, "-0.0"),
    ],
)
def test_float_encoding(number: float, text: str) -> None:
    assert json_float(number) == text


def test_string_escaping() -> None:
    assert json_string('a"b\\c/\x00\x1f\x7f\u2028é👍\n') == (
        '"a\\"b\\\\c/\\u0000\\u001f\x7f\u2028é👍\\n"'
    )


def test_encoder_does_not_import_the_parser() -> None:
    code = (
        "import sys, meshrt.values.json.encode, meshrt.values.json.decode, meshrt.std.json\n"
        "assert not {'json', 're'} & set(sys.modules)\n"
        "meshrt.values.json.decode.parse('[1]')\n"
        "assert 'json' in sys.modules"
    )
    subprocess.run([sys.executable, "-S", "-c", code], check=True, env={"PYTHONPATH": "."})


@pytest.mark.parametrize("digits", ["d800", "D800", "dc00", "DC00"])
def test_lone_surrogate_is_rejected_in_either_case(digits: str) -> None:
    with pytest.raises(JsonSyntaxError, match="hex escape"):
        parse(f'"\\u{digits}"')


def test_depth_limit_applies_to_objects() -> None:
    deepest = '{"a":' * MAX_DEPTH + "1" + "}" * MAX_DEPTH
    assert parse(deepest)
    with pytest.raises(JsonSyntaxError, match="recursion limit"):
        parse(f'{{"a":{deepest}}}')
