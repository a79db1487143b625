"""Generator of random list pipelines for testing loop fusion.

Steps are chained directly or through variables. Some steps print and some may panic, so an invalid
fusion changes the order of the output or the line of the panic.
"""

from random import Random

_HELPERS = """
fn said(n :: Int) -> Int do
  println("said ${n}")
  n
end

fn risky(n :: Int) -> Int = [3, 1, 4, 1, 5, 9, 2, 6, 5, 3, 5, 8, 9, 7].get(n)

fn calm(n :: Int) -> Int do
  let twice = n * 2
  if twice > 9 do twice - 9 else twice + 1 end
end

fn named(n :: Int) -> Int = %{0 => [1]}.get(n).length()

fn checked(n :: Int) -> Int!String = if n == 12 do Err("twelve") else Ok(n) end
"""


class _Steps:
    def __init__(self, seed: int) -> None:
        self._random = Random(seed)
        self._lines: list[str] = []
        self._ints = ["round"]
        self._lists = ["given"]
        self._maps = ["known"]

    def program(self) -> str:
        for number in range(self._random.randint(2, 6)):
            self._statement(f"v{number}")
        shown = " ".join(f"${{{name}}}" for name in [*self._ints, self._lists[-1], self._maps[-1]])
        body = "\n".join(f"  {line}" for line in self._lines)
        return f"""{_HELPERS}
fn work(round :: Int, given :: List<Int>, known :: Map<Int, Int>) -> String!String do
{body}
  Ok("{shown}")
end

fn main() do
  for round in 0..3 do
    println("${{work(round, (0..round * 3).to_list(), %{{1 => 2, 3 => 5}})}}")
  end
  ()
end
"""

    def _int(self, *own: str) -> str:
        pick = self._random.choice
        a, b, table = pick(own), pick([*own, *self._ints]), pick(self._maps)
        pure = [a, f"{a} + {b}", f"{a} * 3 % 14", f"calm({a})", f"{table}.get_or({a}, {b})"]
        pure += [
            f"(0..{a} % 4).map(fn z -> z + {b} end).sum()",
            f"[{a}, {b}].count(fn z -> z > 2 end)",
        ]
        pure += [f'"${{{a}}} 7".words().length()', f"if {a} > 4 do {b} else {a} + 1 end"]
        impure = [f'9 % String.length("x".repeat({a}))', f"named(({a} + 1) / 13)"]
        impure += [
            f"said({a})",
            f"risky({a})",
            f"20 / ({a} - 11)",
            f"[{a}, {b}].map(said).length()",
        ]
        return pick(pure if self._random.random() < 0.7 else impure)

    def _list(self) -> str:
        pick = self._random.choice
        items = pick(
            [
                self._lists.pop() if len(self._lists) > 1 else "given",
                "(0..7).to_list()",
                f"{pick(self._maps)}.keys()",
                '"1\\n2\\n\\n13".split("\\n").filter_map(String.to_int)',
            ]
        )
        for _ in range(self._random.randint(1, 3)):
            value = self._int("k")
            items = pick(
                [
                    f"{items}.map(fn k -> {value} end)",
                    f"{items}.filter(fn k -> ({value}) % 3 != 0 end)",
                    f"{items}.flat_map(fn k -> [k, {value}] end)",
                    f"{items}.map(fn k -> (k, {value}) end).map(fn ((a, "
                    f"b)) -> {self._int('a', 'b')} end)",
                    f"{items}.map(fn k -> fn () -> {value} end end).map(fn later -> later() end)",
                    f"{items}.map(fn k -> (0..k % 3).map(fn j -> "
                    f"{self._int('j', 'k')} end) end).flatten()",
                    f"(for k in {items} when k != 2 do {value} end)",
                    f"(for k in {items} do checked({value})? end)",
                    f"Iter.from({items}).map(fn k -> {value} end).collect()",
                ]
            )
        return items

    def _statement(self, name: str) -> None:
        items, value, table = self._list(), self._int("k"), self._random.choice(self._maps)
        kind, made = self._random.choice(
            [
                *[(self._lists, items)] * 4,
                (self._ints, f"{items}.reduce(0, fn (sum, k) -> sum * 2 + ({value}) end)"),
                (self._ints, f"{items}.find(fn k -> ({value}) > 4 end).unwrap_or(-1)"),
                (self._ints, f"said(1) + {items}.map(fn k -> {value} end).sum()"),
                (
                    self._ints,
                    f"(for k in {items} do if k == 5 do break else ({value}) end end).length()",
                ),
                (
                    self._maps,
                    f"{items}.reduce({table}, fn (m, k) -> m.put(k, m.size() + ({value})) end)",
                ),
                (
                    self._maps,
                    f"Map.from_list({items}.map(fn k -> ({value}, {self._int('k')}) end))",
                ),
            ]
        )
        self._lines.append(f"let {name} = {made}")
        kind.append(name)


def random_steps(seed: int) -> str:
    return _Steps(seed).program()
