# A filter tests all elements before the first one is used, even when the lookup calls a
# user-defined `eq`.

struct Name do
  text :: String
end deriving(Debug)

impl Eq for Name do
  fn eq(self, other) -> Bool do
    println("comparing")
    self.text.to_lower() == other.text.to_lower()
  end
end

impl Hash for Name do
  fn hash(self) -> Int = self.text.length()
end

fn greeted(name :: Name) -> String do
  println("greeting ${name.text}")
  "hello ${name.text}"
end

fn main() do
  let known = Map.put(%{}, Name { text: "Ada" }, 1)
  let names = [Name { text: "ADA" }, Name { text: "Kim" }, Name { text: "ada" }]
  println("${names.filter(fn name -> Map.has_key(known, name) end).map(greeted)}")
  println("${names.filter(fn name -> Map.get_or(known, name, 0) == 0 end).map(greeted)}")
end
