# Compute attendance, absence spells and warning letters from a school register in CSV.
let surnames = ["Okafor", "Lindqvist", "Brown", "Haddad", "Novak", "Tanaka", "O'Neill"]

let first_names = ["Ada", "Ben", "Cleo", "Dev", "Emil"]

let days = 30

struct Record do
  pupil :: String
  form :: String
  absent :: Int
  unexcused :: Int
  late :: Int
  spells :: Int
end

fn mark(pupil :: Int, day :: Int) -> String do
  case (pupil * 131 + day / 2 * (pupil % 17 + 3) + day * day % 3) % (11 + pupil % 29) do
    0 | 1 -> "ill"
    2 -> "absent"
    5 -> "late"
    _ -> "present"
  end
end

fn register(size :: Int) -> String do
  let header = ["pupil", "form"] ++ (1..days + 1).map(fn day -> "day ${day}" end)
  let rows = for n in 0..size do
    let name = "${surnames.get(n % 7)}, ${first_names.get(n % 5)} (${n})"
    [name, "${7 + n % 4}${["a", "b", "c"].get(n % 3)}"] ++ (0..days).map(fn day -> mark(n, day) end)
  end
  Csv.encode(header :: rows)
end

fn is_away(mark :: String) -> Bool = mark == "ill" or mark == "absent"

fn record(row :: List<String>) -> Record do
  let (pupil :: form :: marks) = row
  let away = marks.map(is_away)
  Record {
    pupil: pupil,
    form: form,
    absent: away.count(fn gone -> gone end),
    unexcused: marks.count(fn mark -> mark == "absent" end),
    late: marks.count(fn mark -> mark == "late" end),
    spells: away.dedup().count(fn gone -> gone end)
  }
end

# Many short absences weigh more than a long one.
fn score(r :: Record) -> Int = r.spells * r.spells * r.absent

fn summary(form :: String, records :: List<Record>) -> List<String> do
  let possible = records.length() * days
  let attended = possible - records.map(fn r -> r.absent end).sum()
  let letters = records.count(fn r -> r.unexcused >= 3 or r.late >= 4 end)
  let worst = records.max_by(score).unwrap()
  [form, "${attended * 100 / possible}%", "${letters}", worst.pupil, "${score(worst)}"]
end

pub fn run(size :: Int) -> String do
  let forms = Csv.parse(register(size)).unwrap().tail().map(record).group_by(fn r -> r.form end)
  let rows = forms.keys().sort().map(fn form -> summary(form, forms.get(form)) end)
  Csv.encode(["form", "attendance", "letters", "most away", "score"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
