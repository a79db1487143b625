import Flow

fn main() do
  Node.start_from_env().unwrap()
end
