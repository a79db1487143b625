struct Point do
  x :: Int
end

fn wildcard(n :: Int) = case n do
  0 -> 1
  _
end

fn inner_wildcard(r :: Int ! String) = case r do
  Ok(_)
  Err(e)
end

fn without_fields(r :: Int ! String) = case r do
  Ok
  Result.Err
end

fn tuples(pair :: (Int, Int)?) = case pair do
  Some((a, b))
  None
end

fn lists(numbers :: List<Int>) = case numbers do
  []
  head :: tail
end

fn structs(p :: Point) = case p do
  Point { x }
end

fn alternatives(n :: Int) = case n do
  0 | 1
  2 as two
  other
end

fn too_many_fields(r :: Int ! String) = case r do
  Ok(a, b)
  Err(e)
end

fn wrong_payload(r :: Int ! String) -> String ! String = case r do
  Ok(n)
  Err(e)
end

fn missing(o :: Int?) = case o do
  Some(n) when n > 0
  None
end

fn ambiguous(o :: Int?) -> Int ! String = case o do
  Some(n) -> Ok(n)
  None ->
    println("none")
  Err("none")
end

fn main() = println("")
