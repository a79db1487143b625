pub fn run_item(item :: Fun() -> Int) -> Int = item()

pub fn one() -> Int = 1

fn main() do
  let _ = Node.start_from_env()
end
