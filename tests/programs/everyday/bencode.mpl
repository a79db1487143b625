# Parse bencoded torrent metadata and pretty-print it.
type Value do
  Whole(Int)
  Text(String)
  Items(List<Value>)
  Table(List<(String, Value)>)
end

fn torrent(n :: Int) -> String do
  let files = for i in 0..n % 4 + 1 do
    let name = "track${n * 7 + i}.ogg"
    "d6:lengthi${n * 7919 % 100000 + i}e4:pathl5:music${name.length()}:${name}ee"
  end
  "d8:announce11:tracker.org5:filesl${files.join("")}e7:privatei${n % 2}ee"
end

fn number(text :: String, at :: Int, stop :: String, sum :: Int) -> (Int, Int) ! String do
  let char = text.at(at).ok_or("the text ends in a number")?
  if char == stop do
    Ok((sum, at + 1))
  else
    number(text, at + 1, stop, sum * 10 + char.to_int().ok_or("no digit at ${at}")?)
  end
end

fn string(text :: String, at :: Int) -> (String, Int) ! String do
  let (length, start) = number(text, at, ":", 0)?
  Ok((text.slice(start, start + length), start + length))
end

fn items(text :: String, at :: Int, found :: List<Value>) -> (Value, Int) ! String do
  if text.at(at) == Some("e") do
    return Ok((Items(found), at + 1))
  end
  let (item, next) = value(text, at)?
  items(text, next, found.append(item))
end

fn table(text :: String, at :: Int, found :: List<(String, Value)>) -> (Value, Int) ! String do
  if text.at(at) == Some("e") do
    return Ok((Table(found), at + 1))
  end
  let (key, middle) = string(text, at)?
  let (item, next) = value(text, middle)?
  table(text, next, found.append((key, item)))
end

fn value(text :: String, at :: Int) -> (Value, Int) ! String do
  case text.at(at) do
    Some("i") -> number(text, at + 1, "e", 0).map(fn ((n, next)) -> (Whole(n), next) end)
    Some("l") -> items(text, at + 1, [])
    Some("d") -> table(text, at + 1, [])
    Some(_) -> string(text, at).map(fn ((s, next)) -> (Text(s), next) end)
    None -> Err("the text ends before a value")
  end
end

fn show(Whole(n)) = "${n}"
fn show(Text(s)) = "'${s}'"
fn show(Items(values)) = "[${values.map(show).join(", ")}]"
fn show(Table(pairs)) = "{${pairs.map(fn ((key, item)) -> "${key}: ${show(item)}" end).join(", ")}}"

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let (parsed, _) = value(torrent(n), 0).unwrap()
    show(parsed)
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
