struct Reading do
  level :: Option<Option<Int>>
  note :: Option<Option<Option<String>>>
  seen :: Option<Option<Bool>> = Some(None)
end deriving(Row)

fn show(row :: Map<String, String>) = println(inspect(Reading.from_row(row)))

fn main() do
  show(%{"level" => "3", "note" => "dry", "seen" => "true"})
  show(%{"level" => "", "seen" => ""})
  show(%{})
  show(%{"level" => "high"})
  let db = Sqlite.open(":memory:")?
  let sql = "select 4 as level, 'wet' as note, 0 as seen union all select null, null, null"
  for row in Sqlite.query(db, sql, [])? do
    show(row)
  end
end
