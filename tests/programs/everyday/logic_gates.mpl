# Simulate a netlist of logic gates that adds two bytes.
type Gate do
  And(String, String)
  Or(String, String)
  Xor(String, String)
  Not(String)
end

fn adder() -> String do
  let stages = for i in 0..8 do
    """
    half${i} = a${i} XOR b${i}
    sum${i} = half${i} XOR carry${i}
    both${i} = a${i} AND b${i}
    pass${i} = half${i} AND carry${i}
    carry${i + 1} = both${i} OR pass${i}
    """
  end
  stages.append("fits = NOT carry8").join("\n")
end

fn parse(line :: String) -> (String, Gate) do
  case line.words() do
    [wire, "=", a, "AND", b] -> (wire, And(a, b))
    [wire, "=", a, "OR", b] -> (wire, Or(a, b))
    [wire, "=", a, "XOR", b] -> (wire, Xor(a, b))
    [wire, "=", "NOT", a] -> (wire, Not(a))
    _ -> panic("bad gate: ${line}")
  end
end

fn output(gate :: Gate, wires :: Map<String, Bool>) -> Bool do
  case gate do
    And(a, b) -> wires.get(a) and wires.get(b)
    Or(a, b) -> wires.get(a) or wires.get(b)
    Xor(a, b) -> wires.get(a) != wires.get(b)
    Not(a) -> not wires.get(a)
  end
end

fn bits(name :: String, value :: Int) -> List<(String, Bool)> do
  for i in 0..8 do
    ("${name}${i}", Int.shift_right(value, i) % 2 == 1)
  end
end

fn add(circuit :: List<(String, Gate)>, a :: Int, b :: Int) -> String do
  let inputs = Map.from_list(bits("a", a) ++ bits("b", b)).put("carry0", false)
  let wires = circuit.reduce(inputs, fn (wires, (wire, gate)) ->
    wires.put(wire, output(gate, wires))
  end)
  let values = for i in 0..8 when wires.get("sum${i}") do
    Int.shift_left(1, i)
  end
  let note = if wires.get("fits") do
    ""
  else
    " (overflow)"
  end
  "${a} + ${b} = ${values.sum()}${note}"
end

pub fn run(size :: Int) -> String do
  let circuit = adder().lines().map(parse)
  let lines = for n in 0..size do
    add(circuit, n * 37 % 256, n * n * 11 % 256)
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
