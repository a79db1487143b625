import Jobs

fn main() = Node.start_from_env().unwrap()
