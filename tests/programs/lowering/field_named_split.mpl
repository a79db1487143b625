# A field named like a string method must not be treated as that method.
struct C do
  split :: Fun(String) -> List<String>
end

fn first(c :: C, s :: String) = List.head(c.split(s))

fn main() do
  println(first(C { split: fn s -> String.words(s) end }, ""))
end
