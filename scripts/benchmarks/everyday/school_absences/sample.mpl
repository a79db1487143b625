# A sample register.
let surnames = ["Okafor", "Lindqvist", "Brown", "Haddad", "Novak", "Tanaka", "O'Neill"]

let first_names = ["Ada", "Ben", "Cleo", "Dev", "Emil"]

pub fn days() = 30

fn mark(pupil :: Int, day :: Int) -> String do
  case (pupil * 131 + day / 2 * (pupil % 17 + 3) + day * day % 3) % (11 + pupil % 29) do
    0 | 1 -> "ill"
    2 -> "absent"
    5 -> "late"
    _ -> "present"
  end
end

pub fn register(size :: Int) -> String do
  let header = ["pupil", "form"] ++ (1..days() + 1).map(fn day -> "day ${day}" end)
  let rows = for n in 0..size do
    let name = "${surnames.get(n % 7)}, ${first_names.get(n % 5)} (${n})"
    [name, "${7 + n % 4}${["a", "b", "c"].get(n % 3)}"]
      ++ (0..days()).map(fn day -> mark(n, day) end)
  end
  Csv.encode(header :: rows)
end
