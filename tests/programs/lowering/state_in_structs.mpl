# A struct that a loop rebuilds in every iteration is replaced by one variable per field.

struct Machine do
  at :: Int
  stack :: List<Int>
  seen :: Map<Int, String>
end

struct Totals do
  count :: Int
  names :: Set<String>
  text :: String
end

fn step(limit, machine) do
  let next = %{machine | at: machine.at + 1}
  if machine.at >= limit do
    machine
  else
    case machine.stack do
      [] -> step(limit, %{next | stack: [machine.at]})
      top :: rest when top % 3 == 0 -> step(limit, %{next |
        stack: rest,
        seen: machine.seen.put(top, "x${top}")
      })
      top :: _ -> step(limit, %{next |
        stack: machine.at * 2 :: machine.stack,
        seen: machine.seen.put(top, "y")
      })
    end
  end
end

fn swapped(0, pair) = pair
fn swapped(n, pair) = swapped(n - 1, %{pair |
  at: List.length(pair.stack),
  stack: pair.at :: pair.stack
})

fn noted(machine :: Machine) -> Int do
  println("at ${machine.at}")
  machine.at
end

# This loop uses the whole struct in each iteration.
fn told(machine) do
  if noted(machine) > 2 do
    machine
  else
    told(%{machine | at: machine.at + 1})
  end
end

fn late(machine, closures) do
  if machine.at == 3 do
    closures
  else
    late(%{machine | at: machine.at + 1}, closures.append(fn -> machine.at * 10 end))
  end
end

fn add(totals :: Totals, name :: String) -> Totals do
  if totals.names.contains(name) do
    %{totals | count: totals.count + 1}
  else
    %{totals | names: totals.names.add(name), text: totals.text <> name}
  end
end

fn main() do
  let start = Machine {
    at: 0,
    stack: [],
    seen: %{}
  }
  println("${step(9, start)}")
  println("${step(0, start)} ${start}")
  let begun = Machine {
    at: 1,
    stack: [4],
    seen: %{7 => "kept"}
  }
  println("${step(12, begun)} ${begun}")
  println("${swapped(3, begun)}")
  println("${told(start)}")
  println("${late(start, []).map(fn f -> f() end)}")
  let totals = ["a", "b", "a", "c", "a"].reduce(
    Totals {
      count: 0,
      names: Set.new(),
      text: ""
    },
    add
  )
  println("${totals} ${totals.names.to_list()}")
  println("${["c", "d"].reduce(totals, add)} ${totals.count}")
  let grown = [[1, 2], [3]].reduce(start, fn machine, numbers ->
    numbers.reduce(%{machine | at: machine.at + 100}, fn machine, n ->
      %{machine | at: machine.at + n, stack: n :: machine.stack}
    end)
  end)
  println("${grown}")
end
