fn at(items, key) = items[key]

fn text() = at("abc", 0)

fn key() = at([1], "a")

fn item() -> String = at(%{1 => 2}, 1)

fn main() = ()
