struct Box<T> do
  item :: T
end

fn main() do
  let _ = Box.to_json(Box { item: 1 })
  let _ = Box.eq(1, 2)
  let _ = Box.eq(Box { item: main }, Box { item: main })
end
