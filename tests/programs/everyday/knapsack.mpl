# Solve the knapsack problem.
struct Thing do
  weight :: Int
  value :: Int
end

fn things(count :: Int) -> List<Thing> do
  for n in 1..count + 1 do
    Thing {
      weight: n * 7 % 23 + 1,
      value: n * 31 % 97 + 1
    }
  end
end

fn with_thing(best :: List<Int>, thing :: Thing) -> List<Int> do
  for (room, value) in best.enumerate() do
    if room < thing.weight do
      value
    else
      Math.max(value, best.get(room - thing.weight) + thing.value)
    end
  end
end

pub fn run(size :: Int) -> Int do
  things(40)
    |> List.reduce(List.repeat(0, size + 1), with_thing)
    |> List.last
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
