"""Formatting of comments: they keep their position, and never swallow the code after them."""

import pytest

from meshc.source import Source, decode_source
from meshc.tools.formatter import Style, format_source
from tests.unit.formatter.layouts import laid_out


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        # Trailing comments
        ("let a=1 # one", "let a = 1  # one⏎"),
        ("fn f() do # why⏎1⏎end # f", "fn f() do  # why⏎  1⏎end  # f⏎"),
        ("case x do # a⏎1-> # b⏎2⏎end", "case x do  # a⏎  1 ->  # b⏎    2⏎end⏎"),
        ("f( # a⏎1)", "f(  # a⏎  1⏎)⏎"),
        # Comments on their own line
        ("fn f() do⏎1⏎# end⏎end", "fn f() do⏎  1⏎  # end⏎end⏎"),
        ("fn f() do⏎# nothing⏎end", "fn f() do⏎  # nothing⏎end⏎"),
        ("if a do⏎1⏎# no⏎else⏎# yes⏎2⏎end", "if a do⏎  1⏎  # no⏎else⏎  # yes⏎  2⏎end⏎"),
        ("receive do⏎1->a⏎# b⏎2->c⏎end", "receive do⏎  1 -> a⏎  # b⏎  2 -> c⏎end⏎"),
        # In lists
        ("[1, # a⏎2]", "[⏎  1,  # a⏎  2⏎]⏎"),
        ("[1⏎# b⏎,2]", "[⏎  1⏎    # b⏎    ,⏎  2⏎]⏎"),
        ("f(1,⏎# a⏎2⏎# b⏎)", "f(⏎  1,⏎  # a⏎  2⏎  # b⏎)⏎"),
        ("f(⏎# a⏎)", "f(⏎  # a⏎)⏎"),
        ("fn f(a, # x⏎b) = 1", "fn f(⏎  a,  # x⏎  b⏎) = 1⏎"),
        ("from A import (⏎b, # x⏎c, # y⏎)", "from A import (⏎  b,  # x⏎  c  # y⏎)⏎"),
        ("[1, 2, # last⏎]", "[⏎  1,⏎  2,  # last⏎]⏎"),
        # Between operands
        ("let x=a+ # a⏎b * c", "let x = a +  # a⏎  b * c⏎"),
        ("let x=a+⏎# a⏎b+ # b⏎c", "let x = a +⏎  # a⏎  b +  # b⏎  c⏎"),
        ("a # 1⏎# 2⏎|>b # 3⏎|>c", "a  # 1⏎  # 2⏎  |> b  # 3⏎  |> c⏎"),
        # Block comments
        ("f(#= a =#1, b #= c =#)", "f(#= a =# 1, b #= c =#)⏎"),
        ("  #= a⏎   b =# f()", "#= a⏎   b =# f()⏎"),
        ('"${a #= b =#}"', '"${a #= b =#}"⏎'),
        ('"${a # b⏎}"', '"${a  # b⏎  }"⏎'),
        # Comments between top-level items
        ("#!/usr/bin/env meshc run⏎import A", "#!/usr/bin/env meshc run⏎import A⏎"),
        ("# licence⏎⏎⏎## doc⏎fn f() = 1⏎# end", "# licence⏎⏎## doc⏎fn f() = 1⏎⏎# end⏎"),
        ("## not its doc⏎⏎fn f() = 1", "## not its doc⏎⏎fn f() = 1⏎"),
        ("import A⏎# b⏎import B", "import A⏎# b⏎import B⏎"),
        ("# only", "# only⏎"),
        ("struct S do⏎a::Int⏎⏎## b⏎b::Int⏎end", "struct S do⏎  a :: Int⏎  ## b⏎  b :: Int⏎end⏎"),
    ],
)
def test_comments_keep_their_position(text: str, expected: str) -> None:
    assert laid_out(text) == expected


def test_trailing_comment_does_not_cause_wrapping() -> None:
    assert laid_out("f(a, b) # long enough", 8) == "f(a, b)  # long enough⏎"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "let a=1⏎# fmt: off⏎let  b=[1,⏎        2]⏎# fmt: on⏎let c=3",
            "let a = 1⏎⏎# fmt: off⏎let  b=[1,⏎        2]⏎# fmt: on⏎⏎let c = 3⏎",
        ),
        (
            "let a=1⏎# fmt: off⏎let  b=2⏎⏎⏎let c=3⏎⏎",
            "let a = 1⏎⏎# fmt: off⏎let  b=2⏎⏎⏎let c=3⏎",
        ),
        (
            "## a⏎let  a=[1,⏎  2] # fmt: skip⏎let  b=2",
            "## a⏎let  a=[1,⏎  2] # fmt: skip⏎⏎let b = 2⏎",
        ),
        # The directives have no effect inside an item.
        ("fn f() do⏎# fmt: off⏎a+b⏎end", "fn f() do⏎  # fmt: off⏎  a + b⏎end⏎"),
    ],
)
def test_fmt_off_and_fmt_skip_disable_formatting(text: str, expected: str) -> None:
    assert laid_out(text) == expected


def test_newlines_are_normalized_and_byte_order_mark_is_removed() -> None:
    data = "\ufefflet a=1\r\n#= b\r\n c =#\rlet d=2\r\n".encode()
    text = format_source(decode_source(data, "a.mpl"), Style())
    assert text == "let a = 1\n\n#= b\n c =#\nlet d = 2\n"


def test_string_contents_are_unchanged() -> None:
    text = 'let a="""\r\n   x  \r\n  """\r\nlet b="${ a+"c\n  d" }  \n e"\n'
    expected = 'let a = """\r\n   x  \r\n  """\n\nlet b = "${a + "c\n  d"}  \n e"\n'
    assert format_source(Source("a.mpl", text)) == expected
