# A guard can be any expression without side effects.
struct Item do
  name :: String
  price :: Int
end

fn kind(s :: String) -> String do
  case s do
    s when String.length(s) == 2 -> "two"
    s when s.length() + 1 == 4 -> "three"
    s when s <> "!" == "four!" -> "four"
    s when List.any(["a", "b"], fn x -> x == s end) -> "a or b"
    s when Regex.is_match(~r/^x+$/, s) -> "only x"
    s when if s == "yes!!" do
      true
    else
      false
    end -> "yes"
    _ -> "other"
  end
end

fn dear(item :: Item) -> Bool do
  case item do
    i when i.price * 2 > 10 and i.name != "" -> true
    _ -> false
  end
end

fn swapped(a :: Int, b :: Int) -> Int do
  case (a, b) do
    (x, y) | (y, x) when x - y > 3 -> x
    _ -> 0
  end
end

actor sizes(home) do
  receive do
    text when String.length(text) > 3 -> send(home, "long")
    text when text.length() > 1 -> send(home, "short")
    _ -> send(home, "tiny")
  end
  sizes(home)
end

fn main() do
  println("${List.map(["ab", "abc", "four", "a", "xxxxx", "yes!!", "none of them"], kind)}")
  println("${dear(Item { name: "a", price: 6 })} ${dear(Item { name: "a", price: 5 })}")
  println("${swapped(9, 1)} ${swapped(1, 9)} ${swapped(1, 2)}")
  let pid = spawn(sizes, self())
  for text in ["a", "ab", "abcd"] do
    send(pid, text)
    receive do
      size -> println(size)
    end
  end
end
