# Finding all matches of a pattern, and computing replacements with a function.
service Doubler do
  fn init() -> Int do
    0
  end

  call Double(text :: String) :: String do |n|
    (n + 1, "${text}${n}${text}")
  end
end

fn main() do
  let pair = ~r/(\w+)=(\d*)/
  let text = "a=1, bé=, c=30"
  println("${pair.find_all(text)} ${Regex.captures_all(pair, text)} ${pair.find_all("none")}")
  println(pair.replace_with(text, fn found -> "${found.get(2)}:${found.get(1)}" end))
  let pid = Doubler.start()
  println(~r/[a-z]/.replace_with("1a2b", fn found -> Doubler.double(pid, found.head()) end))
  case Regex.compile("^" <> Regex.escape("1+1 (a|b)\\") <> "$") do
    Ok(exact) -> println(
      "${exact.is_match("1+1 (a|b)\\")} ${exact.is_match("11 a")} ${Regex.escape("a.b-c")}"
    )
    Err(reason) -> println(reason)
  end
end
