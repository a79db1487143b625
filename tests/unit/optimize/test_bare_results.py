"""Known functions return the payload of `Ok` or `Some`, and their callers cannot tell."""

import ast

import pytest

from tests.fuzz.differential.compare import check_program
from tests.support.emitted_code import emitted_module

HALF = """
fn half(n :: Int) -> Int!String = if n % 2 == 0 do Ok(n / 2) else Err("odd ${n}") end
fn quarter(n :: Int) -> Int!String = half(half(n)?)
"""


def program(definitions, body):
    lines = "\n".join(body) if isinstance(body, list) else f'println("${{{body}}}")'
    return f"{definitions}\nfn main() do\nfor n in 0..9 do\n{lines}\nend\nend\n"


def test_chain_of_results_allocates_no_success():
    text = program(HALF, ["case quarter(n) do", "Ok(q) -> q", "Err(why) -> why.length()", "end"])
    assert "Ok(" not in ast.unparse(emitted_module(text))
    check_program(text)


def test_chain_of_options_allocates_no_success():
    definitions = HALF.replace("Int!String", "Int?").replace('Err("odd ${n}")', "None")
    text = program(definitions.replace("Ok(", "Some("), "quarter(n).unwrap_or(-1)")
    assert "Some(" not in ast.unparse(emitted_module(text))
    check_program(text)


def test_function_whose_results_are_only_stored_keeps_its_wrapper():
    text = program(HALF.split("fn quarter")[0], "[half(n)]")
    assert "as_result" not in ast.unparse(emitted_module(text))


@pytest.mark.parametrize(
    "use",
    [
        "(half(n), quarter(n), quarter(n).is_ok())",
        "(quarter(n).ok(), quarter(n).map_err(String.length), quarter(n).unwrap_or(0))",
        "quarter(n).and_then(half).map(fn q -> q + 1 end)",
        "([n, 4].map(half), quarter(n).is_ok())",
        "(quarter(n) == Ok(1), quarter(n).is_err())",
        ["let r = quarter(n)", 'println("${r.is_ok()} ${r}")'],
        [
            "let r = quarter(n)",
            "let later = [fn -> r end]",
            'println("${r.is_ok()} ${later.head()()}")',
        ],
        ["let r = if n > 4 do quarter(n) else Ok(n) end", 'println("${r.unwrap_or(-1)}")'],
        [
            "let r = if n > 4 do quarter(n) else [half(n)].head() end",
            'println("${r.unwrap_or(-1)}")',
        ],
        ["let f = [fn m -> quarter(m) end]", 'println("${f.head()(n)} ${quarter(n).is_ok()}")'],
        ['println("${quarter(n).unwrap()}")'],
    ],
)
def test_result_keeps_its_meaning_in_any_use(use):
    check_program(program(HALF, use))


@pytest.mark.parametrize(
    ("definition", "value"),
    [
        ("fn wrap(r :: Int!String) -> Result<Int!String, String> = Ok(r)", "half(n)"),
        ("fn wrap(r :: Int?) -> Option<Int?> = Some(r)", "half(n).ok()"),
        ("fn wrap<T>(r :: T) -> T!String = Ok(r)", "half(n)"),
        ("fn wrap<T>(r :: T) -> T? = Some(r)", "half(n).ok()"),
    ],
)
def test_payload_that_can_be_a_failure_keeps_its_wrapper(definition, value):
    use = f"wrap({value}).map(fn _ -> 1 end).unwrap_or(0)"
    check_program(program(f"{HALF}\n{definition}", use))


def test_python_object_that_is_a_failure_keeps_its_wrapper():
    definitions = """
@python("builtins.object")
type Anything
@python("meshrt.values.Err(n)", :here)
fn make(n :: Int) -> Anything
fn wrap(n :: Int) -> Anything!String = Ok(make(n))
"""
    check_program(program(definitions, "wrap(n).is_ok()"))


@pytest.mark.parametrize("is_nested", [False, True])
@pytest.mark.parametrize(
    ("value", "result"),
    [
        ("positive(n)", "r.unwrap_or(-1)"),
        ("if n > 4 do Some(n) else None end", "r.unwrap_or(-1)"),
        ("if n > 4 do Ok(half(n)) else Err(n) end", "r.map(fn _ -> 1 end).unwrap_or(-1)"),
        ("n * 3", "r"),
    ],
)
def test_mutually_recursive_functions_can_use_one_name_for_two_types(value, result, is_nested):
    cycle = f"""
fn ping(n :: Int) -> Int do
  let r = half(n)
  if r.is_ok() do pong(n) else pong(n + 2) end
end
fn pong(n :: Int) -> Int do
  let r = {value}
  if n > 6 do ping(n - 5) else {result} end
end
"""
    definitions = HALF + "fn positive(n :: Int) -> Int? = if n > 0 do Some(n) else None end\n"
    if is_nested:
        cycle = f"fn play(start :: Int) -> Int do{cycle}ping(start)\nend"
    check_program(program(definitions + cycle, "play(n)" if is_nested else "ping(n)"))


def test_mutually_recursive_functions_allocate_no_success():
    cycle = """
fn ping(n :: Int) -> Int!String = if n == 0 do Err("zero") else pong(half(n)?) end
fn pong(n :: Int) -> Int!String = ping(half(n)?)
"""
    text = program(HALF.split("fn quarter")[0] + cycle, "ping(n)")
    assert "as_result" not in ast.unparse(emitted_module(text))
    check_program(text)
