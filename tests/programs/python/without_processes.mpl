# A program without processes calls Python inline, and loads neither threads nor Trio to do so.

@python("time.sleep") fn sleep(seconds :: Float)
@python("threading.active_count") fn threads() -> Int
@python("name in sys.modules") fn is_loaded(name :: String) -> Bool
@python("sorted(words, key=key)")
fn sort_by(words :: List<String>, key :: Fun(String) -> Int) -> List<String>
@python("iter(words)") fn each(words :: List<String>) -> Iter<String>
@python("io.StringIO(text)", :with) fn reading<T>(text :: String, body :: Fun(Python) -> T) -> T

fn main() do
  sleep(0.01)
  println("${sort_by(["pear", "fig"], String.length)} ${List.collect(each(["a", "b"]))}")
  println(
    reading("text", fn file -> "${file}" end)
      |> String.slice(0, 12)
  )
  println("${threads()} ${is_loaded("trio")} ${is_loaded("asyncio")}")
end
