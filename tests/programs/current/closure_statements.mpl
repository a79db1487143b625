# A statement that starts with `fn name` is a closure unless it can only be a definition.
struct Cup do
  size :: Int
end

fn unwrap() do
  fn Some(n) -> n | None -> 0 end
end

fn positive() do
  fn x when x > 0 -> x | _ -> 0 end
end

fn guarded_block() do
  fn x when x > 0 do x end
end

fn guarded_variant() do
  fn Some(n) when n > 1 -> n | _ -> -1 end
end

fn alternatives() do
  fn Ok(n) | Err(n) -> n end
end

fn two() do
  fn Some(a), b -> a + b | None, b -> b end
end

fn qualified() do
  fn Option.Some(n) -> n | Option.None -> 0 end
end

fn field() do
  fn Cup { size } -> size end
end

fn named_twice() do
  fn x as y -> x * y end
end

fn with_trailing() do
  fn items ->
    List.map(items) do |n|
      n + 1
    end
  end
end

fn in_branch(flag) do
  if flag do
    fn Some(n) ->
      let m = n + 1
      m
    | None -> 0
    end
  else
    fn None -> 1 | Some(_) -> 2 end
  end
end

fn main() do
  println("${unwrap()(Some(1))} ${unwrap()(None)} ${positive()(2)} ${positive()(-2)}")
  println("${guarded_block()(3)} ${guarded_variant()(Some(4))} ${alternatives()(Err(5))}")
  println("${two()(Some(2), 4)} ${qualified()(Some(7))} ${field()(Cup { size: 8 })}")
  println("${named_twice()(3)} ${with_trailing()([9])} ${in_branch(true)(Some(10))}")
end
