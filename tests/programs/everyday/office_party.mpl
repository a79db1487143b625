# Choose the best guest list from an org chart so that no guest's direct manager attends.
let first_names = ["Ada", "Ben", "Cleo", "Dev", "Eva", "Finn", "Gus"]

struct Person do
  name :: String
  fun :: Int
  reports :: List<Person>
end

struct Party do
  fun :: Int
  guests :: List<String>
end

fn boss_of(n :: Int) -> Int = (n - 1) / (2 + n * 7 % 3)

fn chart(n :: Int, staff :: Map<Int, List<Int>>) -> Person do
  Person {
    name: "${first_names.get(n % 7)} ${n}",
    fun: 1 + (n * n + n * 13) % 23,
    reports: staff.get_or(n, []).map(fn other -> chart(other, staff) end)
  }
end

fn together(parties :: List<Party>) -> Party do
  Party {
    fun: parties.map(fn party -> party.fun end).sum(),
    guests: parties.flat_map(fn party -> party.guests end)
  }
end

# Return the best party for a person's department, and the best party without that person.
fn plan(person :: Person) -> (Party, Party) do
  let (best, headless) = person.reports.map(plan).unzip()
  let absent = together(best)
  let present = together(Party {
    fun: person.fun,
    guests: [person.name]
  } :: headless)
  if present.fun > absent.fun do
    (present, absent)
  else
    (absent, absent)
  end
end

fn outline(person :: Person, invited :: Set<String>, depth :: Int) -> List<String> do
  let mark = if invited.contains(person.name) do
    "[x]"
  else
    "[ ]"
  end
  let line = "${"  ".repeat(depth)}${mark} ${person.name}"
  line :: person.reports.flat_map(fn other -> outline(other, invited, depth + 1) end)
end

pub fn run(size :: Int) -> String do
  let head = chart(0, (1..size).to_list().group_by(boss_of))
  let (party, _) = plan(head)
  let lines = outline(head, Set.from_list(party.guests), 0)
  "${party.guests.length()} guests, fun ${party.fun}\n${lines.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
