# Divide estates down a family tree. A deceased child's share passes to their descendants.
struct Person do
  name :: String
  alive :: Bool
  children :: List<Person>
end

fn family(seed :: Int, generation :: Int) -> Person do
  let count = if generation == 4 do
    0
  else
    1 + (seed + generation) % 4
  end
  let children = for i in 0..count do
    family((seed * 31 + i * 17 + 7) % 10_007, generation + 1)
  end
  Person {
    name: "heir ${seed}",
    alive: generation > 0 and seed % 5 < generation,
    children: children
  }
end

fn members(person :: Person) -> Int = 1 + person.children.map(members).sum()

fn line_lives(person :: Person) -> Bool = person.alive or person.children.any(line_lives)

# Cents that do not divide evenly go to the eldest.
fn divide(person :: Person, cents :: Int) -> List<(String, Int)> do
  if person.alive do
    return [(person.name, cents)]
  end
  let branches = person.children.filter(line_lives)
  let count = branches.length()
  branches.enumerate().flat_map(fn ((i, child)) ->
    let extra = if i < cents % count do
      1
    else
      0
    end
    divide(child, cents / count + extra)
  end)
end

fn settle(n :: Int) -> String do
  let founder = family(n * 13 + 1, 0)
  let shares = divide(founder, 5_000_000 + n * 77_773)
  case shares.max_by(fn ((_, cents)) -> cents end) do
    Some((name, cents)) -> "estate ${n}: ${shares.length()} of ${members(founder)} inherit, ${name} most with ${cents}"
    None -> "estate ${n}: goes to the state"
  end
end

pub fn run(size :: Int) -> String do
  (0..size).map(settle).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
