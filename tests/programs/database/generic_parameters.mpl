# A value of a type parameter is bound with the type that its caller chose.
interface Keyed do
  type Key
  fn key(self) -> Self.Key
end

struct Box<T> do
  value :: T
end

impl Keyed for Box do
  type Key = T
  fn key(self) = self.value
end

fn first(rows :: List<Map<String, String>> ! String) = rows.unwrap().head().get("v")

fn echo<T>(pool, value :: T) = first(Pool.query(pool, "SELECT quote($1) AS v", [value]))

fn echo_all<T>(pool, values :: List<T?>) do
  first(Pool.query(pool, "SELECT quote($1) || ' ' || quote($2) AS v", values))
end

fn echo_key<R>(pool, record :: R) where R: Keyed, R.Key: SqlValue do
  first(Pool.query(pool, "SELECT quote($1) AS v", [record.key()]))
end

fn only_instants<T>(values :: List<T>) = values.map(fn value -> Sql.value(value) end)

service Echo<T> do
  fn init(value :: T) = value

  call Text() :: String do |value|
    (value, Sql.value(value))
  end
end

fn main() do
  let pool = Pool.open("sqlite::memory:", 1, 1, 1000)?
  let at = DateTime.from_unix_ms(7)?
  println("${echo(pool, 7)} ${echo(pool, "7")} ${echo(pool, 7.0)} ${echo(pool, true)}")
  println("${echo(pool, at)} ${echo(pool, Bytes.from_list([7]))} ${echo(pool, Decimal.from(7))}")
  println("${echo_all(pool, [Some(7), None])} ${echo_all(pool, [None, Some(at)])}")
  println("${echo_key(pool, Box { value: 7 })} ${echo_key(pool, Box { value: at })}")
  println("${only_instants([at])} ${Echo.text(Echo.start(at))} ${Echo.text(Echo.start(7))}")
  Ok(())
end
