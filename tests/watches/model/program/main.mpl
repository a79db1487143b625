import Boards

fn main() = Boards.boot()
