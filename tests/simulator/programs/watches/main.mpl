import Boards

fn main() = Node.start_from_env().unwrap()
