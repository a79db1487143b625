# Sums a log's bytes by status, or counts its distinct words: log.mpl split|lines|words PATH
fn count(sums :: Map<String, Int>, fields :: List<String>) -> Map<String, Int> do
  let status = fields.get(3)
  sums.put(status, sums.get_or(status, 0) + fields.get(4).to_int().unwrap_or(0))
end

fn total(sums :: Map<String, Int>) -> Int = sums.get("200")

fn by_split(path :: String) -> Int ! String do
  File.read(path)?
    |> String.split("\n")
    |> List.filter(fn line -> line != "" end)
    |> List.map(fn line -> line.split(" ") end)
    |> List.reduce(%{}, count)
    |> total
    |> Ok
end

fn by_lines(path :: String) -> Int ! String do
  let sums = File.lines(path)?.reduce(%{}, fn (sums, line) -> count(sums, line.split(" ")) end)
  Ok(total(sums))
end

fn by_words(path :: String) -> Int ! String do
  Ok(File.read(path)?.words().frequencies().size())
end

fn main() do
  let path = Env.args().get(1)
  let result = case Env.args().get(0) do
    "split" -> by_split(path)
    "lines" -> by_lines(path)
    _ -> by_words(path)
  end
  println("${result.unwrap()}")
end
