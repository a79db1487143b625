# A field that is called like a method of texts is no such method.
struct C do
  split :: Fun(String) -> List<String>
end

fn first(c :: C, s :: String) = List.head(c.split(s))

fn main() do
  println(first(C { split: fn s -> String.words(s) end }, ""))
end
