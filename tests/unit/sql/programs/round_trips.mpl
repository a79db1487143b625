# Writes edge-case values through each API and reads them back. Both databases print the same.
struct Sample do
  id :: Int
  real :: Float?
  amount :: Decimal?
  flag :: Bool?
  note :: String?
  data :: Bytes?
  at :: DateTime?
end deriving(Eq, Row, Schema)

fn fields(sample :: Sample) -> Map<String, String> do
  %{
    "id" => "${sample.id}",
    "real" => Sql.from_option(Option.map(sample.real, fn x -> "${x}" end)),
    "amount" => Sql.from_option(Option.map(sample.amount, fn x -> "${x}" end)),
    "flag" => Sql.from_option(Option.map(sample.flag, fn x -> "${x}" end)),
    "note" => Sql.from_option(sample.note),
    "data" => Sql.from_option(Option.map(sample.data, Sql.from_bytes)),
    "at" => Sql.from_option(Option.map(sample.at, Sql.from_datetime))
  }
end

fn full(id :: Int, real :: Float, amount :: String, note :: String, data, at) -> Sample ! String do
  Ok(Sample {
    id: id,
    real: Some(real),
    amount: String.to_decimal(amount),
    flag: Some(id > 0),
    note: Some(note),
    data: Some(Bytes.from_list(data)),
    at: Some(DateTime.from_iso8601(at)?)
  })
end

fn samples() -> List<Sample> ! String do
  Ok([
    Sample {
      id: 0,
      real: None,
      amount: None,
      flag: None,
      note: None,
      data: None,
      at: None
    },
    full(1, 0.1 + 0.2, "0.00001", "", [], "2024-03-10T06:00:00.123456Z")?,
    full(
      9223372036854775807,
      0.390514,
      "-12.5",
      "NULL",
      [0, 255, 92],
      "-0001-12-31T23:59:59.999999Z"
    )?,
    full(
      -9223372036854775807 - 1,
      1.0 / 0.0,
      "100000000000000000000",
      "é",
      [92, 120, 48, 48],
      "1874-12-07T18:40:00Z"
    )?,
    full(
      2,
      -1.7969193126493866e-305,
      "67.023339",
      "\\x00",
      [97, 0, 98],
      "+11476-08-15T05:20:00.000001Z"
    )?,
    full(3, 5.0e-324, "0", " ", [32], "1970-01-01T00:00:00.123Z")?
  ])
end

fn write(pool :: PoolHandle, way :: String, sample :: Sample) -> () ! String do
  let values = fields(sample)
  case way do
    "raw" -> do
      Pool.execute(
        pool,
        "INSERT INTO samples VALUES ($1, $2, $3, $4, $5, $6, $7)",
        Map.values(values)
      )?
      ()
    end
    "update" -> do
      Repo.insert(pool, "samples", %{"id" => "${sample.id}", "note" => "old"})?
      Repo.update(pool, "samples", "${sample.id}", values)?
      ()
    end
    "changeset" -> do
      let allowed = [:id, :real, :amount, :flag, :note, :data, :at]
      let changes = Changeset.cast_with_types(%{}, values, allowed, Sample.__column_types__())
      Result.map_err(Repo.insert_changeset(pool, "samples", changes), fn e -> "${e}" end)?
      ()
    end
    _ -> do
      Repo.insert(pool, "samples", values)?
      Repo.insert(pool, "samples", Repo.delete(pool, "samples", "${sample.id}")?)?
      ()
    end
  end
  Ok(())
end

fn main() do
  let url = List.head(Env.args())
  let pool = Pool.open(url, 1, 1, 60000)?
  let binary = if String.starts_with(url, "sqlite:") do
    "BLOB"
  else
    "BYTEA"
  end
  Migration.create_table(pool, "samples", [
    "id:BIGINT",
    "real:DOUBLE PRECISION",
    "amount:NUMERIC",
    "flag:BOOLEAN",
    "note:TEXT",
    "data:${binary}",
    "at:TIMESTAMPTZ"
  ])?
  for way in ["raw", "update", "changeset", "copy"] do
    Pool.execute(pool, "DELETE FROM samples", [])?
    let exact = for sample in samples()? do
      write(pool, way, sample)?
      let sql = "SELECT * FROM samples WHERE id = $1"
      Pool.query_as(pool, sql, ["${sample.id}"], Sample.from_row)? == [Ok(sample)]
    end
    println("${way}: ${exact}")
  end

  let all = Query.from("samples")
  let data = Sql.from_bytes(Bytes.from_list([0, 255, 92]))
  let counts = for query in [
    Query.where(all, :data, data),
    Query.where(all, :note, ""),
    Query.where_null(all, :note),
    Query.where_in(all, :real, ["0.5", "0.390514", "inf"])
  ] do
    Repo.count(pool, query)?
  end
  println("${counts}")

  # In all other operations, NULL behaves like the empty string.
  let row = Repo.get(pool, "samples", "0")?
  let note = Map.get(row, "note")
  println("${Sql.to_option(note)} ${note == ""} ${Json.encode([note])} ${List.sort(["a", note])}")
  println("${Map.get(%{"" => "found"}, note)} ${hash(note) == hash("")} ${(note, 1) < ("a", 0)}")
  println("${Sample.from_row(%{"id" => "1", "note" => ""})?.note}")
  Ok(())
end
