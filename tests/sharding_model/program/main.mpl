import Keys

fn main() = Keys.boot()
