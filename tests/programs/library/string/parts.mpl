# Splitting strings into their components, with functions and with methods.
fn report(text) do
  for line in text.lines() do
    let words = line.words()
    println("${line.trim().pad_end(12, ".")}${words.length().to_string().pad_start(3, " ")}")
  end
end

fn main() do
  report("the cat\r\n  and the dog\n\nbird\n")
  case "name = mesh".split_once("=") do
    Some((key, value)) -> println("${key.trim()}:${value.trim()}")
    None -> println("no pair")
  end
  println("${"banana".index_of("n")} ${"banana".at(9)} ${"banana".count("a")}")
  println(
    "${"v1.2".remove_prefix("v").remove_suffix(".2")} ${"mesh".reverse()} ${"mESH".capitalize()}"
  )
  println(
    "${"añ".chars()} ${"añ".codes()} ${String.from_codes("añ".codes().map(fn n -> n + 1 end))}"
  )
  println("${"12".is_digit()} ${"1a".is_alpha()} ${" \t".is_space()}")
  println(["a", "b"].map(fn s -> s.repeat(2) end).join("-"))
end
