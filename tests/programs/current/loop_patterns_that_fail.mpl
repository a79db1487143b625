struct Cup do
  size :: Int
end

fn variant() = for Some(n) in [Some(1)] do
  n
end

fn bare_variant() = for None in [Some(1)] do
  0
end

fn literal() = for 1 in [1] do
  0
end

fn field() = for Cup { size: 1 } in [Cup { size: 1 }] do
  0
end

fn cons() = for head :: _ in [[1]] do
  head
end

fn list() = for [a, b] in [[1, 2]] do
  a + b
end

fn other_type() = for Cup { size } in [1] do
  size
end

fn unknown_field() = for Cup { weight } in [Cup { size: 1 }] do
  weight
end

fn twice() = for (a, _) as a in [(1, 2)] do
  a
end

fn main() = ()
