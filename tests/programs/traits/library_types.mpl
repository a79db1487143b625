# Standard library types that the program constructs, and types with several runtime classes.
interface Shown do
  fn shown(self) -> String
end

impl Shown for Response do
  fn shown(self) -> String do
    "an answer"
  end
end

impl Shown for Router do
  fn shown(self) -> String do
    "a router"
  end
end

impl Shown for Query do
  fn shown(self) -> String do
    "a query"
  end
end

impl Shown for SqliteConn do
  fn shown(self) -> String do
    "a database"
  end
end

fn show_it<T>(x :: T) -> String where T: Shown do
  x.shown()
end

fn main() do
  println(show_it(HTTP.response(200, "a")))
  println(show_it(HTTP.file("a")))
  println(show_it(HTTP.router()))
  println(show_it(Query.from("a")))
  case Sqlite.open(":memory:") do
    Ok(db) -> println(show_it(db))
    Err(text) -> println(text)
  end
end
