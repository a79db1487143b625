# Cross-check the logs of an amateur radio contest, and score only confirmed contacts.
from Contacts import read_contact
from Sample import both_sides
from Scoring import confirmed, score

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
