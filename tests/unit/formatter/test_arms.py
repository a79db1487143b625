"""The formatter keeps the meaning of arms without `->`, of `;` and of `return` as an operand."""

import pytest

from tests.unit.formatter.layouts import laid_out


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("case r do Ok( n );Err(_)->Err(0);end", "case r do⏎  Ok(n)⏎  Err(_) -> Err(0)⏎end⏎"),
        ("case n do m when m>0 # a⏎_->0 end", "case n do⏎  m when m > 0  # a⏎  _ -> 0⏎end⏎"),
        (
            "receive do 1->a; # a⏎after 0->b; # b⏎end",
            "receive do⏎  1 -> a  # a⏎  after 0 -> b  # b⏎end⏎",
        ),
        ("interface A do type B;fn c(self);end", "interface A do⏎  type B⏎  fn c(self)⏎end⏎"),
        ("f(a,return  1,ok or(return))", "f(a, return 1, ok or (return))⏎"),
        ("let f=fn x->return x end", "let f = fn x -> return x end⏎"),
    ],
)
def test_standard_form(text: str, expected: str) -> None:
    assert laid_out(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("case r do⏎A ->⏎ a⏎ b⏎# c⏎B(n); C⏎end", "    a⏎    b⏎  # c⏎  B(n)⏎  C⏎"),
        ("case r do⏎A ->⏎ a⏎B(n)⏎end", "    a⏎  B(n)⏎"),
        ("case r do⏎A ->⏎a⏎b⏎B(n) when n⏎end", "    a⏎    b⏎  B(n) when n⏎"),
        ("case r do⏎A ->⏎ a⏎ B(n)⏎end", "    a⏎    B(n)⏎"),
        ("case r do⏎A ->⏎a⏎B(n)⏎end", "    a⏎    B(n)⏎"),
        ("case r do⏎A ->⏎ a; B(n)⏎end", "    a⏎    B(n)⏎"),
        ("case r do⏎A ->⏎ a⏎b(n)⏎end", "    a⏎    b(n)⏎"),
        ("case r do⏎A ->⏎ a⏎b.c⏎end", "    a⏎    b.c⏎"),
        ("case r do⏎A ->⏎ a⏎(b, c)⏎end", "    a⏎    (b, c)⏎"),
        ("case r do⏎A ->⏎ a⏎B(n)⏎ c⏎end", "    a⏎    B(n)⏎    c⏎"),
    ],
)
def test_a_line_after_a_body_stays_an_arm_or_a_statement(text: str, expected: str) -> None:
    assert laid_out(text) == f"case r do⏎  A ->⏎{expected}end⏎"


def test_a_long_operand_of_return_can_be_broken() -> None:
    text = "let x = first_condition or second_condition or return fallback_value + 1"
    assert laid_out(text, 30).replace("⏎", " ").split() == text.split()
