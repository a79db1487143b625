"""In-place updates must not change the result of code that reads the old value."""

import pytest

from tests.fuzz.programs import check

CASES = {
    "a key that reads the queue before the value updates it": (
        "fn f(q :: Queue<Int>) = Map.new().put(q.size(), q.push(2))",
        "f(Queue.new().push(1))",
        "%{1 => Queue[1, 2]}",
    ),
    "the struct from the previous iteration": (
        "struct S do\n  n :: Int\nend\n"
        "fn go(s :: S, i) = if i == 0 do s.n else go(S { n: i }, i - 1) end",
        "go(S { n: 7 }, 3)",
        "1",
    ),
    "a map that is reused after its loop": (
        "fn go(m :: Map<Int, Int>, 0) = [100, 200].map(fn k -> m.put(k, 0).size() end)\n"
        "fn go(m, n) = go(m.put(n, n), n - 1)",
        "go(Map.new(), 20)",
        "[21, 21]",
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_old_value_is_read_correctly(name: str) -> None:
    definitions, value, printed = CASES[name]
    check(f'{definitions}\nfn main() do\n  println("${{{value}}}")\nend\n', printed + "\n")
