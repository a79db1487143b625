# Find the least related ram for each young ewe in a flock, memoizing kinship coefficients.
let per_year = 12

type Parents = Map<Int, (Int, Int)>

type Known = Map<(Int, Int), Float>

# Rams have even numbers and ewes odd ones; the parents of the first year's animals are unknown.
fn pedigree(years :: Int) -> Parents do
  let entries = for n in per_year..years * per_year do
    let before = (n / per_year - 1) * per_year
    (n, (before + (n * n + n / 5) % 6 * 2, before + (n * 5 + n / 7) % 6 * 2 + 1))
  end
  Map.from_list(entries)
end

fn kinship(parents :: Parents, a :: Int, b :: Int, known :: Known) -> (Float, Known) do
  let (older, younger) = (Math.min(a, b), Math.max(a, b))
  case known.find((older, younger)) do
    Some(value) -> (value, known)
    None ->
      let (value, known) = work_out(parents, older, younger, known)
      (value, known.put((older, younger), value))
  end
end

fn work_out(parents :: Parents, older :: Int, younger :: Int, known :: Known) -> (Float, Known) do
  case parents.find(younger) do
    None when older == younger -> (0.5, known)
    None -> (0.0, known)
    Some((sire, dam)) when older == younger ->
      let (inbreeding, known) = kinship(parents, sire, dam, known)
      ((1.0 + inbreeding) / 2.0, known)
    Some((sire, dam)) ->
      let (by_sire, known) = kinship(parents, older, sire, known)
      let (by_dam, known) = kinship(parents, older, dam, known)
      ((by_sire + by_dam) / 2.0, known)
  end
end

pub fn run(size :: Int) -> String do
  let parents = pedigree(size)
  let (rams, ewes) = ((size - 1) * per_year..size * per_year)
    .to_list()
    .partition(fn n -> n % 2 == 0 end)
  let (lines, _) = ewes.reduce(([], %{}), fn ((lines, known), ewe) ->
    let (options, known) = rams.reduce(([], known), fn ((options, known), ram) ->
      let (value, known) = kinship(parents, ewe, ram, known)
      (options.append((value, ram)), known)
    end)
    let (value, ram) = options.min().unwrap()
    (
      lines.append("ewe ${ewe}: ram ${ram}, kinship ${Math.floor(value * 10_000.0)} in 10000"),
      known
    )
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
