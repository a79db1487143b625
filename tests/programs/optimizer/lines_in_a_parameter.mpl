# The lines of a long string must stay a list if a loop iterates over them twice.
fn count_twice(lines :: List<String>, text :: String, left :: Int) -> Int do
  let count = lines.count(fn line -> line != "" end)
  println("${count}")
  if left < 2 do
    if left == 1 do
      return count_twice(lines, text, 0)
    end
    if left == 0 do
      return 0
    end
  end
  count_twice(String.lines(text), text, left - 1)
end

fn main() do
  count_twice(["a"], String.repeat("abcdefg\n", 300000), 2)
end
