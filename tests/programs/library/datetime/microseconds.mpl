# A DateTime with microseconds preserves them and behaves like any other DateTime.

struct Event do
  at :: DateTime
end deriving(Eq, Ord, Hash, Display, Debug, Json, Row)

interface Named do
  fn name(self) -> String
end

impl Named for DateTime do
  fn name(self) -> String do
    "instant"
  end
end

impl Named for Int do
  fn name(self) -> String do
    "number"
  end
end

fn name_of<T>(value :: T) -> String where T: Named do
  value.name()
end

fn smaller(a, b) do
  if a < b do
    a
  else
    b
  end
end

fn main() do
  let whole = DateTime.from_iso8601("2024-01-31T06:00:00.123Z")?
  let fine = DateTime.from_iso8601("2024-01-31 07:00:00.123456+01")?
  let next = whole.add(1, :ms)
  let same = DateTime.parse("31.1.2024 6:00:00.123456", "%d.%m.%Y %H:%M:%S.%f")?
  println("${fine} ${[fine]} ${fine.to_string()} ${fine.to_unix_ms()} ${fine.to_unix_secs()}")
  println("${fine == same} ${fine == whole} ${whole < fine} ${fine < next} ${smaller(next, fine)}")
  println("${List.sort([next, fine, whole])} ${Set.size(Set.from_list([fine, whole, same]))}")
  println("${fine.hash() == same.hash()} ${Map.get(%{whole => 1, fine => 2}, same)}")
  println("${List.sort([Event { at: next }, Event { at: fine }, Event { at: whole }])}")
  println("${fine.truncate(:ms) == whole} ${fine.diff(whole, :ms)} ${name_of(fine)}")
  println("${fine.add(1, :day).to_iso8601()} ${fine.add_months(1).to_iso8601()}")
  println("${fine.format("%H:%M:%S %L %f", "Europe/Berlin")} ${fine.weekday()} ${fine.second()}")
  let text = Json.encode(Event { at: fine })
  println("${text} ${Event.from_json(text)? == Event { at: fine }} ${json { at: fine }}")
  println("${Event.from_row(%{"at" => Sql.from_datetime(fine)})?.inspect()}")
  let early = DateTime.from_iso8601("1969-12-31T23:59:59.999999Z")?
  println("${early} ${early.to_iso8601()} ${early.to_unix_ms()} ${early.year()}")
  Ok(())
end
