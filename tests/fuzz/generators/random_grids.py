"""Generator of programs that update the rows of a list, and keep some rows and old lists.

Most updates qualify for `meshc.optimize.ownership.row_updates`, or narrowly miss its conditions.
"""

from random import Random

# The type of a row, a new row of `W` items, an update of `ROW`, and an Int that it contains.
_ROWS = [
    ("List<Int>", "List.repeat(1, W)", "ROW.set(j, VALUE)", "ROW.get(j)"),
    ("List<Int>", "List.repeat(1, W + 1).tail()", "ROW.set(j, VALUE)", "ROW.get(j)"),
    ("Map<Int, Int>", "Map.from_list([(0, 1)])", "ROW.put(j, VALUE)", "ROW.get_or(j, 0)"),
    ("Set<Int>", "Set.from_list((0..W).to_list())", "ROW.add(VALUE + W)", "ROW.size()"),
]
_GRIDS = ["List.repeat(NEW, 3)", "for _ in 0..3 do NEW end", "[NEW, first, NEW]"]

# The bodies of a function from `g`, `kept`, `i` and `j` to the next `g` and `kept`.
_STEPS = [
    *["(g.set(i, UPDATE<g.get(i)>), kept)"] * 2,
    *["let row = g.get(i)\n(g.set(i, UPDATE<row>), kept)"] * 2,
    "let row = g.get(i)\nif READ<row> == 1 do (g, kept) else (g.set(i, UPDATE<row>), kept) end",
    "let row = g.get(i)\n(g.set(i, UPDATE<row>), row :: kept)",
    "let row = g.get(i)\nlet more = row :: kept\n(g.set(i, UPDATE<row>), more)",
    "let row = g.get(i)\nlet f = fn -> row end\n(g.set(i, UPDATE<row>), f() :: kept)",
    "let row = g.get(i)\nlet g = g.set(i, g.get(0))\n(g.set(i, UPDATE<row>), kept)",
    "let row = g.get(i)\nlet i = (i + 1) % 3\n(g.set(i, UPDATE<row>), kept)",
    "let row = g.get(i)\n((0..2).reduce(g, fn g, _ -> g.set(i, UPDATE<row>) end), kept)",
    "let other = (i + 1) % 3\n(g.set(other, UPDATE<g.get(i)>), kept)",
    "(g.set(0, UPDATE<g.get(1)>), kept)",
    "if i == 0 do (g, kept) else\nlet row = g.get(i)\n"
    "SELF(g.set(i, UPDATE<row>), row :: kept, i - 1, j)\nend",
    "if kept.is_empty() do (g, kept) else (g.set(0, UPDATE<kept.get(0)>), kept) end",
    "let next = g.set(i, UPDATE<g.get(i)>)\n(next.map(fn row -> row end), g.get(i) :: kept)",
    "(g.set(i, g.get((i + 1) % 3)), kept)",
    "let more = g.get(i) :: kept\n(g, more)",
]
_VALUES = ["i + j", "READ<g.get(i)> + 1", "READ<g.get(2 - i)> + 2"]


def random_grid(random: Random) -> str:
    """Return the source of a program. Its last step may use an index that is out of bounds."""
    type_, new, update, read = random.choice(_ROWS)
    width = random.choice([2, 2, 130])

    def filled(text: str) -> str:
        for name, form in (("UPDATE<", update), ("READ<", read)):
            while name in text:
                before, _, rest = text.partition(name)
                row, _, after = rest.partition(">")
                value = random.choice(_VALUES)
                text = before + form.replace("ROW", row).replace("VALUE", value) + after
        return text.replace("NEW", new).replace("W", str(width))

    grid = f"List<{type_}>"
    head = f"(g :: {grid}, kept :: {grid}, i :: Int, j :: Int) -> ({grid}, {grid}) do"
    bodies = [filled(random.choice(_STEPS)).replace("SELF", f"step{n}") for n in range(2)]
    steps = [f"fn step{n}{head}\n{body}\nend\n" for n, body in enumerate(bodies)]
    main = [f"let first = {filled('NEW')}", f"let g = {filled(random.choice(_GRIDS))}"]
    main.append(f"let kept :: {grid} = []")
    for number in range(13):
        i, j = random.randrange(3), random.randrange(2)
        if number == 12 and random.random() < 0.2:
            i, j = random.choice([(3, 0), (-1, 0), (0, -1), (0, width)])
        main.append(f"let (g, kept) = step{random.randrange(2)}(g, kept, {i}, {j})")
    # Printing the grid earlier would make it shared.
    return "\n".join([*steps, "fn main() do", *main, 'println("${first} ${g} ${kept}")', "end\n"])
