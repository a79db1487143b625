# Parse an INI file and classify its values by type.
type Value do
  Flag(Bool)
  Whole(Int)
  Names(List<String>)
  Text(String)
end

type Settings = Map<(String, String), Value>

fn source(size :: Int) -> String do
  let sections = for n in 0..size do
    let secure = if n % 3 == 0 do
      "yes"
    else
      "no"
    end
    let address = "host = node${n}.example.org\nport=${8000 + n % 100}  ; inside only"
    "; number ${n}\n[server${n}]\n${address}\n  secure = ${secure}\nroles = web, db${n % 4}\n"
  end
  sections.join("\n")
end

fn value("yes") = Flag(true)
fn value("no") = Flag(false)
fn value(text) do
  case text.to_int() do
    Some(n) -> Whole(n)
    None when text.contains(",") -> Names(text.split(",").map(String.trim))
    None -> Text(text)
  end
end

fn parse(lines :: List<String>, section :: String, settings :: Settings) -> Settings ! String do
  case lines do
    [] -> Ok(settings)
    raw :: rest ->
      let line = raw.split(";").head().trim()
      if line.is_empty() do
        parse(rest, section, settings)
      else if line.starts_with("[") do
        parse(rest, line.remove_prefix("[").remove_suffix("]"), settings)
      else
        let (key, text) = line.split_once("=").ok_or("'${line}' is no setting")?
        parse(rest, section, settings.put((section, key.trim()), value(text.trim())))
      end
  end
end

fn show(Flag(on)) = if on do
  "on"
else
  "off"
end
fn show(Whole(n)) = "${n}"
fn show(Names(names)) = names.join("|")
fn show(Text(text)) = "'${text}'"

pub fn run(size :: Int) -> String do
  let settings = parse(source(size).lines(), "", %{}).unwrap()
  settings
    .to_list()
    .map(fn (((section, key), found)) -> "${section}.${key}=${show(found)}" end)
    .join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
