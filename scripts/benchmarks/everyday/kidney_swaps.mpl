# Match incompatible kidney donor pairs in cycles of two or three, most urgent cycles first.
struct Couple do
  id :: Int
  patient_blood :: String
  donor_blood :: String
  antigens :: Set<Int>
  antibodies :: Set<Int>
  months_waiting :: Int
end

type Graph = Map<Int, Set<Int>>

let blood_groups = ["O", "A", "B", "A", "O", "AB", "A"]

fn couple(n :: Int) -> Couple do
  Couple {
    id: n,
    patient_blood: blood_groups.get(n % 7),
    donor_blood: blood_groups.get((n / 7 + n * 3) % 7),
    antigens: Set.from_list((1..5).map(fn k -> (n * n * k + k * 7 + n) % 23 end)),
    antibodies: Set.from_list((0..3 + n % 8).map(fn k -> (n * 13 + k * (n % 5 + 2)) % 23 end)),
    months_waiting: 1 + n * 29 % 71
  }
end

fn can_give(from :: Couple, to :: Couple) -> Bool do
  let blood_fits = from.donor_blood == "O"
    or to.patient_blood == "AB"
    or from.donor_blood == to.patient_blood
  blood_fits and from.antigens.intersection(to.antibodies).is_empty()
end

fn graph_of(couples :: List<Couple>) -> Graph do
  let edges = for from in couples do
    let takers = for to in couples when to.id != from.id and can_give(from, to) do
      to.id
    end
    (from.id, Set.from_list(takers))
  end
  Map.from_list(edges)
end

# Return the cycles in which the first pair has the lowest number.
fn rings_from(graph :: Graph, a :: Int) -> List<List<Int>> do
  graph.get(a).to_list().filter(fn b -> b > a end).flat_map(fn b ->
    let threes = for c in graph.get(b) when c > a and graph.get(c).contains(a) do
      [a, b, c]
    end
    if graph.get(b).contains(a) do
      [a, b] :: threes
    else
      threes
    end
  end)
end

fn choose(rings :: List<List<Int>>) -> List<List<Int>> do
  let (chosen, _) = rings.reduce(([], Set.new()), fn ((chosen, taken), ring) ->
    if ring.any(fn id -> taken.contains(id) end) do
      (chosen, taken)
    else
      (chosen.append(ring), ring.reduce(taken, Set.add))
    end
  end)
  chosen
end

pub fn run(size :: Int) -> String do
  let couples = (0..size).map(couple)
  let graph = graph_of(couples)
  let need = fn ring -> List.map(ring, fn id -> couples.get(id).months_waiting end).sum() end
  let rings = graph.keys().flat_map(fn a -> rings_from(graph, a) end)
  let chosen = choose(rings.sort_by(fn ring -> (-need(ring), ring) end))
  let lines = for ring in chosen do
    "${ring.map(Int.to_string).join(" > ")}: ${need(ring)} months"
  end
  ("${chosen.map(List.length).sum()} transplants from ${rings.length()} possible rings" :: lines).join(
    "\n"
  )
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
