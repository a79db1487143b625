"""Generator of random collection expressions, which often panic and print their evaluation order.

In `FORMS`, a heading such as `[L]` starts the templates for one kind of value: `I` Int, `O` Option,
`B` Bool, `L` list, `G` list of lists, `M` map, `N` map of lists, `S` set, `Q` queue, `R` struct.
Templates that start with `=` have no holes. `@L` is a hole for a value of kind `L`, `#L` binds a
new variable, and `;` separates `case` arms.
"""

import re
from itertools import count
from random import Random

FORMS = """
[I]
= 0
= 0
= 0
= 1
= 1
= 1
= 2
= -1
= 3
List.length(@L)
List.get(@L, @I)
List.head(@L)
List.last(@L)
List.sum(@L)
Map.size(@M)
Map.get(@M, @I)
Map.get_or(@M, @I, @I)
Set.size(@S)
(@I - 1)
(0 + @I)
(@I + @I)
(Map.size(@M) - 1)
(List.length(@L) - 1)
say(@I)
say(@I)
List.length(@G)
Option.unwrap_or(@O, @I)
(if @B do @I else @I end)
List.reduce(@L, @I, fn #I, #I -> @I end)
at(@L, @I)
Queue.size(@Q)
Queue.peek(@Q)
Tuple.first(Queue.pop(@Q))
Map.size(@N)
List.count(@L, fn #I -> @B end)
Float.to_int(Int.to_float(@I) / Int.to_float(@I))
(@R).n

[O]
= Some(1)
List.at(@L, @I)
List.min(@L)
List.max(@L)
Map.find(@M, @I)
List.find(@L, fn #I -> @B end)
List.find_map(@L, fn #I -> @O end)
List.index_of(@L, @I)
List.max_by(@L, fn #I -> @I end)

[B]
= true
= false
(@L == @L)
(@L != [])
(@G == @G)
(@M == @M)
(@S != @S)
(@N == @N)
List.is_empty(@L)
List.contains(@L, @I)
Set.contains(@S, @I)
Map.has_key(@M, @I)
(@I < @I)
(@B and @B)
(@B or @B)
(not @B)
(@L < @L)
Set.is_subset(@S, @S)
List.any(@L, fn #I -> @B end)
Map.is_empty(@M)
List.contains(@G, @L)

[L]
= [1, 0, 2]
= [2, 1, 0, 1]
= [0, 1, 1, 3, 2]
= [1, 0]
= none()
= []
[@I, @I]
[@I]
List.append(@L, @I)
List.append(@L, @I)
List.set(@L, @I, @I)
List.set(@L, 0, @I)
(@L ++ @L)
(@I :: @L)
List.tail(@L)
List.drop(@L, @I)
List.take(@L, @I)
List.slice(@L, @I, @I)
List.reverse(@L)
List.sort(@L)
List.uniq(@L)
List.map(@L, fn #I -> @I end)
List.filter(@L, fn #I -> @B end)
List.flat_map(@L, fn #I -> @L end)
(for #I in @L do @I end)
(for #I in 0..2 do @I end)
List.flatten(@G)
List.get(@G, @I)
List.head(@G)
List.last(@G)
Map.keys(@M)
Map.values(@M)
Set.to_list(@S)
Map.get_or(@N, @I, @L)
List.reduce(@L, @L, fn #L, #I -> @L end)
List.sort_by(@L, fn #I -> @I end)
Tuple.second(List.unzip(List.zip(@L, @L)))
Tuple.first(List.partition(@L, fn #I -> @B end))
List.take_while(@L, fn #I -> @B end)
List.dedup(@L)
List.repeat(@I, 2)
List.filter_map(@L, fn #I -> @O end)
(if @B do @L else @L end)
add(@L, @I)
(@R).xs
List.uniq_by(@L, fn #I -> @I end)
(case @L do [] -> @L; #I :: #L -> @L end)

[G]
= [[1, 2], [0, 1]]
= [[1, 2], [0, 1]]
= [[], [1]]
= []
[@L, @L]
List.append(@G, @L)
List.set(@G, @I, @L)
List.chunk(@L, 2)
List.windows(@L, 2)
Map.values(@N)
List.map(@G, fn #L -> @L end)
(for #I in @L do @L end)
List.sort(@G)
List.reverse(@G)
List.repeat(@L, 2)
List.filter(@G, fn #L -> @B end)

[M]
= %{0 => 1, 1 => 0}
= %{0 => 1, 1 => 0, 2 => 2, 3 => 1}
%{@I => @I, @I => @I}
Map.put(@M, @I, @I)
Map.put(@M, @I, @I)
Map.delete(@M, @I)
Map.merge(@M, @M)
List.frequencies(@L)
Map.from_list(List.zip(@L, @L))
Map.from_list(for #I in @L do (@I, @I) end)
Map.map_values(@N, fn #L -> @I end)
Map.filter(@M, fn #I, #I -> @B end)
Map.update(@M, @I, @I, fn #I -> @I end)
List.reduce(@L, @M, fn #M, #I -> @M end)
Map.merge_with(@M, @M, fn #I, #I -> @I end)

[N]
= %{1 => [1, 0]}
= nomap()
= %{}
%{@I => @L}
Map.put(@N, @I, @L)
List.group_by(@L, fn #I -> @I end)
Map.update(@N, @I, @L, fn #L -> @L end)
Map.map_values(@M, fn #I -> @L end)
List.reduce(@L, @N, fn #N, #I -> @N end)

[S]
= Set.from_list([0, 1, 2, 5])
= Set.new()
Set.from_list(@L)
Set.add(@S, @I)
Set.remove(@S, @I)
Set.union(@S, @S)
Set.intersection(@S, @S)
Set.difference(@S, @S)
List.reduce(@L, @S, fn #S, #I -> @S end)

[Q]
= Queue.push(Queue.push(Queue.new(), 1), 0)
= Queue.push(Queue.push(Queue.new(), 1), 2)
= Queue.push(Queue.new(), 1)
= Queue.new()
Queue.push(@Q, @I)
Tuple.second(Queue.pop(@Q))
List.reduce(@L, @Q, fn #Q, #I -> @Q end)

[R]
= (R { xs: [1, 0], n: 1 })
(R { xs: @L, n: @I })
%{@R | xs: @L}
List.reduce(@L, @R, fn (#R :: R, #I) -> @R end)
"""

_DEFINITIONS = """struct R do
  xs :: List<Int>
  n :: Int
end
fn say(n :: Int) -> Int do
  println("say ${n}")
  n
end
fn at(xs :: List<Int>, i :: Int) = List.get(xs, i)
fn add(xs :: List<Int>, i :: Int) = List.append(xs, i)
fn none() -> List<Int> = []
fn nomap() -> Map<Int, List<Int>> = %{}
"""

# Print these kinds in parts. Printing a whole value would force all its contents to be boxed.
_SHOWN = {
    "g": 'for x in _ do println("${x}") end',
    "n": 'for {k, x} in _ do println("${k} ${x}") end',
    "q": 'println("${Queue.size(_)}")',
    "r": 'println("${_.xs}")',
}

_KINDS = {part[1]: part.splitlines()[1:] for part in FORMS.strip().split("\n\n")}


class _Writer:
    def __init__(self, random: Random) -> None:
        self._random = random
        self._numbers = count()

    def variable(self, kind: str) -> str:
        return f"{kind.lower()}{next(self._numbers)}"

    def value(self, kind: str, depth: int, variables: list[str]) -> str:
        random = self._random
        if depth <= 0 or random.random() < 0.25:
            own = [name for name in variables if name[0] == kind.lower()]
            if own and random.random() < 0.8:
                return random.choice(own[-2:] + own)
            return random.choice([form[2:] for form in _KINDS[kind] if form[0] == "="])
        form = random.choice([form for form in _KINDS[kind] if form[0] != "="])
        text = ""
        bound: list[str] = []
        for piece in re.split(r"([@#][A-Z])", form.replace(";", "\n")):
            if piece[:1] == "#":
                bound.append(self.variable(piece[1]))
                text += bound[-1]
            elif piece[:1] == "@":
                text += self.value(piece[1], depth - 1, variables)
            else:
                text += piece
                if "->" in piece or " do " in piece:
                    variables, bound = variables + bound, []
        return text


def random_collections(seed: int) -> str:
    """Return a program. Its first values may be top-level `let`s or the result of a function."""
    random = Random(seed)
    writer = _Writer(random)
    names: list[str] = []
    lines: list[str] = []
    for kind in random.choices("LLLLGGMMNNSQRIBO", k=random.randint(2, 5)):
        value = writer.value(kind, random.randint(1, 3), names)
        names = [*names, writer.variable(kind)]
        lines.append(f"let {names[-1]} = {value}")
    for name in [*random.sample(names, random.randint(1, 2)), names[-1]]:
        lines.append(_SHOWN.get(name[0], 'println("${_}")').replace("_", name))
    first, way = random.randint(1, len(names)), random.random()
    top: list[str] = []
    if way < 0.3:
        top, lines = lines[:first], lines[first:]
    elif way < 0.5:
        made = ", ".join(names[:first])
        top = ["fn made() do", *lines[:first], f"({made}, 0)", "end"]
        lines = [f"let ({made}, _) = made()", *lines[first:]]
    if random.random() < 0.5:
        lines = ["for round in 0..2 do", *lines, "end"]
    return _DEFINITIONS + "\n".join([*top, "fn main() do", *lines, "end\n"])
