fn parameter<T>(value :: T) = Sql.value(value)

fn main() = println(parameter([1]) <> parameter(Some(1)))
