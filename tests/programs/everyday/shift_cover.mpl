# Assign volunteers to as many shifts as possible each week, reassigning them to make room.
let days = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]

let posts = ["desk", "kitchen", "van", "phone", "store"]

let volunteers = 38

type Shift = (String, String)

type Offers = Map<String, List<Shift>>

type Rota = Map<Shift, String>

fn offers_for(week :: Int) -> Offers do
  let pairs = for n in 0..volunteers do
    let shifts = for i in 0..1 + (n + week) % 4 do
      let slot = (n * n * 3 + week * (n + 5) + i * (n + 8)) % 101 % 35
      (days.get(slot % 7), posts.get(slot / 7))
    end
    ("helper ${n}", shifts)
  end
  Map.from_list(pairs)
end

# Return the rota with the person assigned to a shift, if possible, and the shifts tried.
fn place(
  offers :: Offers,
  rota :: Rota,
  person :: String,
  shifts :: List<Shift>,
  tried :: Set<Shift>
) -> (Rota?, Set<Shift>) do
  case shifts do
    [] -> (None, tried)
    shift :: rest when tried.contains(shift) -> place(offers, rota, person, rest, tried)
    shift :: rest ->
      let tried = tried.add(shift)
      let outcome = case rota.find(shift) do
        None -> (Some(rota), tried)
        Some(holder) -> place(offers, rota, holder, offers.get(holder), tried)
      end
      case outcome do
        (Some(freed), tried) -> (Some(freed.put(shift, person)), tried)
        (None, tried) -> place(offers, rota, person, rest, tried)
      end
  end
end

fn plan(offers :: Offers) -> Rota do
  offers.to_list().reduce(%{}, fn (rota, (person, shifts)) ->
    let (placed, _) = place(offers, rota, person, shifts, Set.new())
    placed.unwrap_or(rota)
  end)
end

pub fn run(size :: Int) -> String do
  let lines = for week in 1..size + 1 do
    let rota = plan(offers_for(week))
    let desk = days.map(fn day -> rota.get_or((day, "desk"), "nobody") end)
    "week ${week}: ${rota.size()} shifts covered; desk: ${desk.join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
