# Simulate natural selection in peppered moths as soot darkens the trees and then fades.
let population = 60

type Allele do
  Dark
  Pale
end

struct Moth do
  mother :: Allele
  father :: Allele
end

# Return a pseudorandom number from 0 to 9999 for one decision about one moth.
fn chance(generation :: Int, moth :: Int, decision :: Int) -> Int do
  let n = (generation * 7919 + moth * 613 + decision * 104_729) % 65521
  (n * n + 12345) % 1_000_003 % 10000
end

fn is_dark(moth :: Moth) -> Bool = moth.mother == Dark or moth.father == Dark

fn survives(moth :: Moth, soot :: Int, luck :: Int) -> Bool do
  let contrast = if is_dark(moth) do
    100 - soot
  else
    soot
  end
  luck >= 1000 + contrast * 40
end

fn gamete(parent :: Moth, luck :: Int) -> Allele do
  case luck % 100 do
    0 -> Dark
    1 -> Pale
    n when n % 2 == 0 -> parent.mother
    _ -> parent.father
  end
end

fn soot_in(generation :: Int) -> Int = 100 - Math.abs(generation % 50 - 25) * 4

fn breed(moths :: List<Moth>, generation :: Int) -> List<Moth> do
  let soot = soot_in(generation)
  let adults = for (i, moth) in moths.enumerate() when survives(
    moth,
    soot,
    chance(generation, i, 0)
  ) do
    moth
  end
  for i in 0..population do
    let mother = adults.get(chance(generation, i, 1) % adults.length())
    let father = adults.get(chance(generation, i, 2) % adults.length())
    Moth {
      mother: gamete(mother, chance(generation, i, 3)),
      father: gamete(father, chance(generation, i, 4))
    }
  end
end

fn census(moths :: List<Moth>, generation :: Int) -> String do
  let mixed = moths.count(fn moth -> moth.mother != moth.father end)
  "${generation}: soot ${soot_in(generation)}, ${moths.count(is_dark)} dark, ${mixed} of mixed descent"
end

pub fn run(size :: Int) -> String do
  let founders = List.repeat(
    Moth {
      mother: Pale,
      father: Dark
    },
    population
  )
  let (_, lines) = (0..size).to_list().reduce((founders, []), fn ((moths, lines), generation) ->
    let young = breed(moths, generation)
    (young, lines.append(census(young, generation)))
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
