fn main() do
  let _ = Node.start_from_env()
end
