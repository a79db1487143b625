# Sort letters into delivery order: street by street, up the odd side and down the even side.
struct Letter do
  street :: String
  number :: Int
  suffix :: String
  name :: String
  signed :: Bool
end

let walks = [
  ("A", ["Mill Lane", "Church Street", "The Green", "Abbey Road"]),
  ("B", ["Station Road", "Canal Side", "High Street"]),
  ("C", ["Park Avenue", "Elm Close", "Orchard Way", "Kings Drive"])
]

let names = ["Adams", "de Vries", "Khan", "MacLeod", "Osei", "Petrov", "van Dam", "Young", "Zhou"]

fn letter(n :: Int, streets :: List<String>) -> Letter do
  let mixed = (n * n * 17 + n * 7919) % 100003
  Letter {
    street: streets.get(mixed % streets.length()),
    number: 1 + mixed / 13 % 60,
    suffix: ["", "", "", "a", "b"].get(mixed / 7 % 5),
    name: names.get(n % 9),
    signed: n % 14 == 0
  }
end

fn address(l :: Letter) -> String = "${l.number}${l.suffix} ${l.street}"

fn in_order(letters :: List<Letter>, streets :: List<String>) -> List<Letter> do
  let places = Map.from_list(for (place, street) in streets.enumerate() do
    (street, place)
  end)
  letters
    |> List.filter(fn l -> places.contains(l.street) end)
    |> List.sort_by(fn l ->
      let (side, along) = if l.number % 2 == 1 do
        (0, l.number)
      else
        (1, -l.number)
      end
      let urgency = if l.signed do
        0
      else
        1
      end
      (places.get(l.street), side, along, l.suffix, urgency, l.name.to_lower())
    end)
end

fn sheet(walk :: String, letters :: List<Letter>) -> List<String> do
  let doors = letters.map(address).frequencies()
  let busiest = for (door, count) in doors
      .to_list()
      .sort_by(fn ((door, count)) -> (-count, door) end)
      .take(3) do
    "  ${count} for ${door}"
  end
  let bundles = for bundle in letters.chunk(50) do
    let signatures = bundle.count(fn l -> l.signed end)
    "  from ${bundle.head().name}, ${address(bundle.head())} to ${address(bundle.last())}: ${signatures} to sign"
  end
  "walk ${walk}: ${letters.length()} letters for ${doors.size()} doors" :: bundles ++ busiest
end

pub fn run(size :: Int) -> String do
  let all_streets = walks.flat_map(fn ((_, streets)) -> streets end)
  let letters = (0..size).map(fn n -> letter(n, all_streets) end)
  walks.flat_map(fn ((walk, streets)) -> sheet(walk, in_order(letters, streets)) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
