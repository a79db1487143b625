# `alias`, `cond`, `trait`, `trap` and `with` are ordinary names.
struct Person do
  alias :: String
  cond :: Bool
  trait :: String
  trap :: Int
  with :: Int
end

fn with(cond, trap) do
  if cond do
    trap
  else
    0
  end
end

fn alias(trait) = "<${trait}>"

actor trap(with) do
  println("${with}")
end

fn main() do
  let cond = true
  let trait = "kind"
  let person = Person {
    alias: alias(trait),
    cond,
    trait,
    trap: 1,
    with: with(cond, 2)
  }
  let Person { with, alias } = %{person | with: person.with + person.trap}
  println("${alias} ${with} ${person.cond} ${person.trait}")
  for trap in [with] when cond do
    println("${trap}")
  end
  spawn(trap, with)
end
