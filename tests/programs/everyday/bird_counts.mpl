# Compute yearly diversity and species turnover per site from a CSV of bird counts.
let sites = ["Reed Marsh", "Oak Wood", "Harbour, north", "Old Quarry", "Heath"]

let birds = "wren robin heron coot swift linnet dunlin teal rook jay snipe kestrel siskin".words()

struct Sighting do
  site :: String
  year :: Int
  species :: String
  count :: Int
end deriving(Row)

fn survey(size :: Int) -> String do
  let rows = for n in 0..size do
    let year = 2000 + n / 100
    let species = birds.get((n * n / 7 % 9 + year + n % 5) % birds.length())
    [sites.get(n % 5), "${year}", species, "${1 + n * 17 % 23}"]
  end
  Csv.encode(["site", "year", "species", "count"] :: rows)
end

fn tally(sightings :: List<Sighting>) -> Map<String, Int> do
  sightings.reduce(%{}, fn (counts, seen) ->
    counts.update(seen.species, seen.count, fn count -> count + seen.count end)
  end)
end

fn shannon_index(counts :: List<Int>) -> Float do
  let total = counts.sum().to_float()
  let terms = for count in counts do
    let share = count.to_float() / total
    -share * Math.log(share)
  end
  terms.sum()
end

fn only_in(counts :: Map<String, Int>, others :: Map<String, Int>) -> String do
  counts.keys().filter(fn species -> not others.has_key(species) end).sort().join(" ")
end

fn site_rows(site :: String, sightings :: List<Sighting>) -> List<List<String>> do
  let years = sightings.group_by(fn seen -> seen.year end).map_values(tally)
  for {year, counts} in years do
    let before = years.get_or(year - 1, counts)
    let index = shannon_index(counts.values()).format(3)
    [site, "${year}", "${counts.size()}", index, only_in(counts, before), only_in(before, counts)]
  end
end

pub fn run(size :: Int) -> String do
  let sightings = Csv.rows(survey(size)).unwrap().map(fn row -> Sighting.from_row(row).unwrap() end)
  let by_site = sightings.group_by(fn seen -> seen.site end)
  let rows = by_site.keys().sort().flat_map(fn site -> site_rows(site, by_site.get(site)) end)
  Csv.encode(["site", "year", "species", "diversity", "came", "went"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
