# Analyze a group chat log for reply pairs, response times and word counts.
let people = ["Ada", "Ben", "Cleo", "Dev", "Eva", "Finn", "Gus"]

let remarks = [
  "ok",
  "see you at the station",
  "who has the tickets?",
  "running late: sorry",
  "that was a good one"
]

struct Message do
  minute :: Int
  author :: String
  words :: Int
end

fn two(n :: Int) -> String = "${n}".pad_start(2, "0")

fn log_line(n :: Int) -> String do
  let minute = n * 11 + n * n % 11 + n / 25 * 90
  let stamp = "[day ${minute / 1440}, ${two(minute / 60 % 24)}:${two(minute % 60)}]"
  let person = people.get((n * n / 5 + n / 2) % 7)
  if n % 17 == 9 do
    "${stamp} ${person} changed the picture"
  else
    "${stamp} ${person}: ${remarks.get(n * 3 % 5)}"
  end
end

fn parse(line :: String) -> Message? do
  let [_, day, hour, minute, author, text] = Regex.captures(
    ~r/^\[day (\d+), (\d\d):(\d\d)\] (\w+): (.*)/,
    line
  )?
  Some(Message {
    minute: (day.to_int()? * 24 + hour.to_int()?) * 60 + minute.to_int()?,
    author: author,
    words: text.words().length()
  })
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let messages = log.lines().filter_map(parse)
  let replies = messages.zip(messages.drop(1))
    |> List.filter(fn ((a, b)) -> a.author != b.author and b.minute - a.minute <= 60 end)
    |> List.group_by(fn ((a, b)) -> (b.author, a.author) end)
  let lines = for (who, whom) in replies.keys().sort() do
    let pairs = replies.get((who, whom))
    let waits = pairs.map(fn ((a, b)) -> b.minute - a.minute end).sort()
    let words = pairs.map(fn ((_, b)) -> b.words end).sum()
    "${who} to ${whom}: ${pairs.length()} replies, ${words} words, median ${waits.get(waits.length() / 2)} min"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
