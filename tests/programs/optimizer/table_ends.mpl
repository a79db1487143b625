# A read of the first or last entries of a map or set lists only those entries.

struct Name do
  text :: String
end deriving(Debug)

impl Eq for Name do
  fn eq(self, other :: Name) -> Bool = self.text.to_lower() == other.text.to_lower()
end

impl Hash for Name do
  fn hash(self) -> Int = self.text.length()
end

service Cache do
  fn init() -> Map<Int, Int> = %{}

  call Touch(key :: Int) :: List<Int> do |m|
    let m = m.delete(key).put(key, 1)
    let m = if m.size() > 20 do
      m.delete(m.keys().head())
    else
      m
    end
    (m, m.keys().take(2))
  end
end

fn show(m :: Map<Int, String>, count :: Int) do
  println("${m.keys().take(count)} ${m.values().take(count)} ${m.to_list().reverse().take(count)}")
end

fn ends(m :: Map<Int, String>) do
  println("${m.keys().head()} ${m.keys().last()} ${m.values().head()} ${m.to_list().last()}")
  println("${m.keys().reverse().head()} ${m.keys().reverse().last()} ${m.values().get(1)}")
  println("${m.keys().at(2)} ${m.keys().at(99)} ${m.values().length()} ${m.keys().is_empty()}")
  println("${m.keys().take(2).last()} ${m.keys().take(2).length()} ${m.keys().nth(1)}")
end

fn drain(set :: Set<Int>, total :: Int) -> Int do
  if set.to_list().is_empty() do
    total
  else
    let first = set.to_list().head()
    drain(set.remove(first), total * 100 + first * 10 + set.to_list().last())
  end
end

fn rows() do
  let m = (0..4).reduce(%{}, fn m, i -> m.put(i % 2, m.get_or(i % 2, []).append(i)) end)
  let first = m.values().head()
  let some = m.to_list().take(1)
  let m = m.put(0, m.get(0).append(9))
  println("${first} ${some} ${m.values().head()}")
end

fn local() do
  let m = (0..5).reduce(%{}, fn m, i -> m.put(i, i * i) end)
  println("${for key in m.keys().take(2) do key end} ${m.values().take(3).sum()}")
  println("${m.keys().take(2).contains(4)} ${m.keys().head()} ${m.keys().last()}")
  println("${m.keys().take(m.delete(0).size())}")
end

fn main() do
  for count in [-9223372036854775807, 0, 2, 9223372036854775807] do
    show(%{3 => "c", 1 => "a", 2 => "b"}, count)
    show(%{}, count)
  end
  let old = (0..30).reduce(%{}, fn m, i -> m.put(i, "v${i}") end)
  let new = old.delete(0).delete(29).put(0, "again")
  ends(new)
  ends(old)
  ends(new)
  let names = %{Name { text: "A" } => 1, Name { text: "bb" } => 2, Name { text: "a" } => 3}
  println("${names.keys().head().text} ${names.to_list().last()} ${names.to_list().take(1)}")
  println("${drain(Set.from_list([3, 1, 2]), 0)}")
  rows()
  local()
  let cache = Cache.start()
  println("${(0..200).map(fn i -> Cache.touch(cache, i * i % 47) end).last()}")
end
