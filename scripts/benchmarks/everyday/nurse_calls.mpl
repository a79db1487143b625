# Compute patient waiting times by ward and shift from a log of nurse call buttons.
let wards = ["cardiology", "maternity", "oncology", "surgery", "geriatrics"]

let entry = ~r/^(\d\d):(\d\d):(\d\d) \[(\w+)\] bed (\d+) (called|answered|cancelled)/

struct Wait do
  ward :: String
  shift :: String
  seconds :: Int
end

fn two_digits(n :: Int) -> String = "${n}".pad_start(2, "0")

fn log_line(n :: Int) -> String do
  let time = n * 47 % 86400
  let clock = "${two_digits(time / 3600)}:${two_digits(time / 60 % 60)}:${two_digits(time % 60)}"
  let mixed = (n * n * 31 + n * 7) % 10007
  let what = case mixed % 11 do
    0 -> "battery low"
    1 -> "cancelled"
    2 | 3 | 4 | 5 | 6 -> "answered by nurse ${mixed % 23}"
    _ -> "called"
  end
  "${clock} [${wards.get(mixed % 5)}] bed ${1 + mixed / 5 % 3} ${what}"
end

fn number(text :: String) -> Int = text.to_int().unwrap()

fn shift_of(time :: Int) -> String do
  case time / 3600 do
    hour when hour < 6 or hour >= 22 -> "night"
    hour when hour < 14 -> "early"
    _ -> "late"
  end
end

fn waits_in(log :: String) -> List<Wait> do
  let entries = log.lines().filter_map(fn line -> Regex.captures(entry, line) end)
  let (_, waits) = entries.reduce((%{}, []), fn ((open, waits), fields) ->
    let [_, hours, minutes, seconds, ward, bed, what] = fields
    let time = number(hours) * 3600 + number(minutes) * 60 + number(seconds)
    let place = (ward, bed)
    case (what, open.find(place)) do
      ("called", None) -> (open.put(place, time), waits)
      ("cancelled", Some(_)) -> (open.delete(place), waits)
      ("answered", Some(since)) ->
        let wait = Wait {
          ward: ward,
          shift: shift_of(since),
          seconds: Int.modulo(time - since, 86400)
        }
        (open.delete(place), waits.append(wait))
      _ -> (open, waits)
    end
  end)
  waits
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let groups = waits_in(log).group_by(fn wait -> (wait.ward, wait.shift) end)
  let lines = for (ward, shift) in groups.keys().sort() do
    let times = groups.get((ward, shift)).map(fn wait -> wait.seconds end).sort()
    let median = times.get(times.length() / 2)
    let slow = times.count(fn seconds -> seconds > 900 end)
    "${ward}, ${shift}: ${times.length()} calls, median ${median} s, longest ${times.last()} s, ${slow} slow"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
