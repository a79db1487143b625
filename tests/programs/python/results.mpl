# Python exceptions as Results, and validation of return values against the declared type.

struct Item do
  name :: String
  price :: Int
end deriving(Display)

@python("json.JSONDecodeError") type BadJson

@python("statistics.fmean", :here) fn mean(values :: List<Float>) -> Float ! String
@python("2 ** n", :here) fn power(n :: Int) -> Int ! String
@python("json.loads", :here) fn numbers(text :: String) -> List<Int> ! String
@python("json.loads", :here) fn items(text :: String) -> List<Item> ! String
@python("json.loads", :here) fn maybe(text :: String) -> Int?
@python("json.loads", :here) fn dropped(text :: String) -> ()
@python("json.loads", :here) fn parse(text :: String) -> Json ! BadJson
@python("error.lineno", :here) fn line(error :: BadJson) -> Int
@python("sorted(words, key=key)", :here)
fn sort_by(words :: List<String>, key :: Fun(String) -> Int) -> List<String>

@python("itertools.count", :here) fn count(start :: Int) -> Iter<Int>

fn main() do
  println("${mean([1.0, 2.5])} ${mean([])}")
  println("${power(10)} ${power(63)}")
  println("${numbers("[1, \"2\"]")} ${numbers("[true]")} ${numbers("5")}")
  println("${items("[{\"name\": \"tea\", \"price\": 4, \"x\": 0}, [\"cake\", 3]]")}")
  println("${items("[{\"name\": \"tea\"}]")}")
  println("${maybe("null")} ${maybe("1")} ${dropped("5")}")
  case parse("\n{") do
    Ok(document) -> println(document)
    Err(error) -> println("line ${line(error)}")
  end
  println("${sort_by(["pear", "fig"], String.length)}")
  println("${List.collect(Iter.take(count(5), 3))}")
end
