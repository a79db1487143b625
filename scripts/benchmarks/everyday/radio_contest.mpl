# Cross-check the logs of an amateur radio contest, and score only confirmed contacts.
let prefixes = ["DL", "G", "F", "OH", "EA", "JA", "VK"]

let bands = [80, 40, 20, 15]

let entry = ~r/^QSO: (\d+)m (\d\d):(\d\d) (\w+) de (\w+)$/

struct Contact do
  band :: Int
  minute :: Int
  other :: String
  own :: String
end

fn call_sign(n :: Int) -> String = "${prefixes.get(n % 7)}${n % 10}X${String.from_codes([65 + n % 26])}"

fn log_line(band :: Int, minute :: Int, other :: String, own :: String) -> String do
  let clock = "${"${minute / 60}".pad_start(2, "0")}:${"${minute % 60}".pad_start(2, "0")}"
  "QSO: ${band}m ${clock} ${other} de ${own}"
end

fn both_sides(n :: Int) -> List<String> do
  let caller = call_sign(n % 37)
  let called = call_sign((n % 37 + 1 + n * 11 % 31) % 37)
  let band = bands.get(n / 3 % 4)
  let minute = n * 7 % 1400
  let answer = if n % 13 == 0 do
    "SOAPBOX: lost ${caller} in the noise"
  else
    log_line(band, minute + n * n % 7, caller, called)
  end
  [log_line(band, minute, called, caller), answer]
end

fn read_contact(line :: String) -> Contact? do
  let [_, band, hours, minutes, other, own] = Regex.captures(entry, line)?
  Some(Contact {
    band: band.to_int()?,
    minute: hours.to_int()? * 60 + minutes.to_int()?,
    other: other,
    own: own
  })
end

fn confirmed(contact :: Contact, logs :: Map<String, List<Contact>>) -> Bool do
  logs
    .get_or(contact.other, [])
    .any(fn reply ->
      reply.other == contact.own
        and reply.band == contact.band
        and Math.abs(reply.minute - contact.minute) <= 3
    end)
end

# A station counts once on each band; the prefixes that were reached multiply the score.
fn score(contacts :: List<Contact>) -> Int do
  let worked = Set.from_list(contacts.map(fn c -> (c.other, c.band) end))
  let reached = Set.from_list(contacts.map(fn c -> c.other.slice(0, 2) end))
  worked.size() * reached.size()
end

pub fn run(size :: Int) -> String do
  let text = (0..size).map(both_sides).flatten().join("\n")
  let logs = text.lines().filter_map(read_contact).group_by(fn c -> c.own end)
  let lines = for station in logs.keys().sort() do
    let claimed = logs.get(station)
    let good = claimed.filter(fn contact -> confirmed(contact, logs) end)
    "${station}: ${good.length()} of ${claimed.length()} confirmed, ${score(good)} points"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
