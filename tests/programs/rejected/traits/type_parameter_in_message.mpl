fn count<Item>(items :: List<Item>) -> Int = items

fn main() = ()
