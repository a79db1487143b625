# `or_else` calls its function only for `None` or `Err`. The function may wait.

fn slowly(n) do
  Timer.sleep(1)
  n
end

fn parse(text) -> Int ! String = text.to_int().ok_or(text)

fn main() do
  println("${"x".to_int().or_else(fn -> Some(slowly(1)) end)}")
  println("${"2".to_int().or_else(fn -> panic("called") end)}")
  println("${parse("abc").or_else(fn e -> Err(e.length()) end)}")
  println("${parse("3").or_else(fn _ -> parse(panic("called")) end)}")
end
