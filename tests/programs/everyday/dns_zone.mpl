# Parse a DNS zone file into records, and report invalid lines.
let origin = "example.org."

let units = %{"s" => 1, "m" => 60, "h" => 3600, "d" => 86_400}

struct Record do
  name :: String
  ttl :: Int
  kind :: String
  value :: String
end

fn host_text(n :: Int) -> String do
  let address = "host${n} ${1 + n % 12}h IN A 10.0.${n % 200}.${n * 37 % 270} ; rack ${n % 9}"
  let mail = "host${n} ${30 + n % 5}${"smdmw".slice(n % 5, n % 5 + 1)} IN MX ${n % 3 * 10} mail.example.net."
  "; machine ${n}\n${address}\n${mail}\nwww${n} 300 IN cname host${n}\n"
end

fn number(text :: String) -> Int ! String = text.to_int().ok_or("'${text}' is no number")

fn seconds(text :: String) -> Int ! String do
  let last = text.length() - 1
  case units.find(text.slice(last, last + 1)) do
    Some(unit) -> Ok(number(text.slice(0, last))? * unit)
    None -> number(text)
  end
end

fn absolute(name) when name.ends_with(".") = name
fn absolute(name) = "${name}.${origin}"

fn value_of(kind :: String, data :: List<String>) -> String ! String do
  case (kind, data) do
    ("A", [address]) ->
      let parts = Result.all(address.split(".").map(number))?
      if parts.length() != 4 or parts.any(fn part -> part < 0 or part > 255 end) do
        return Err("'${address}' is no address")
      end
      Ok(address)
    ("CNAME", [target]) -> Ok(absolute(target))
    ("MX", [rank, target]) -> Ok("${number(rank)?} ${absolute(target)}")
    _ -> Err("bad ${kind} record")
  end
end

fn parse(words :: List<String>) -> Record ! String do
  case words do
    name :: ttl :: "IN" :: kind :: data ->
      let kind = kind.to_upper()
      Ok(Record {
        name: absolute(name),
        ttl: seconds(ttl)?,
        kind: kind,
        value: value_of(kind, data)?
      })
    _ -> Err("no record")
  end
end

pub fn run(size :: Int) -> String do
  let zone = (0..size).map(host_text).join("\n")
  let lines = for (i, line) in zone.lines().enumerate() do
    let words = line.split(";").head().words()
    if words.is_empty() do
      continue
    end
    case parse(words) do
      Ok(record) -> "${record.name} ${record.ttl} ${record.kind} ${record.value}"
      Err(reason) -> "line ${i + 1}: ${reason}"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
