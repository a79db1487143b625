# Casting input for nullable and Decimal columns. Every accepted value can be read back.

struct Tea do
  id :: Int
  name :: String
  price :: Decimal
  grams :: Int?
  rating :: Float?
  organic :: Bool?
  note :: String?
end deriving(Row, Schema)

fn typed(params) do
  Changeset.cast_with_types(
    %{},
    params,
    [:name, :price, :grams, :rating, :organic, :note],
    Tea.__column_types__()
  )
end

fn show(pool) do
  println("${List.map(Repo.all(pool, Query.from("teas"))?, Tea.from_row)}")
  println(
    "${Repo.count(pool, Query.from("teas") |> Query.where_null(:grams) |> Query.where_null(:note))?} without"
  )
  Ok(())
end

fn main() do
  println("${Tea.__field_types__()}")
  println("${Tea.__column_types__()}")

  let words = %{
    "name" => "x",
    "price" => "cheap",
    "grams" => "few",
    "rating" => "good",
    "organic" => "so so"
  }
  println("${Changeset.errors(typed(words))}")
  println("${Changeset.errors(typed(%{"name" => "", "price" => ""}))}")

  let pool = Pool.open("sqlite::memory:", 1, 1, 1000)?
  Migration.create_table(pool, "teas", [
    "id:BIGSERIAL:PRIMARY KEY",
    "name:TEXT",
    "price:TEXT",
    "grams:BIGINT",
    "rating:FLOAT",
    "organic:BOOLEAN",
    "note:TEXT"
  ])?
  let full = typed(%{
    "name" => "assam",
    "price" => " 4.50 ",
    "grams" => "0100",
    "rating" => "4",
    "organic" => "yes",
    "note" => "strong"
  })
  println("${full}")
  let _ = Repo.insert_changeset(pool, "teas", full)
  show(pool)?

  # An empty value passes every check except the one for required fields.
  let emptied = typed(%{"grams" => " ", "rating" => "", "organic" => "", "note" => Sql.null()})
    |> Changeset.validate_number(:grams, 0, -1, -1, -1)
    |> Changeset.validate_length(:note, 3, -1)
    |> Changeset.validate_format(:note, "s")
    |> Changeset.validate_inclusion(:note, ["strong"])
  println("${emptied} ${Changeset.errors(Changeset.validate_required(emptied, [:grams]))}")
  let _ = Repo.update_changeset(pool, "teas", "1", emptied)
  show(pool)?
  let _ = Repo.insert_changeset(
    pool,
    "teas",
    typed(%{"name" => "sencha", "price" => "7", "grams" => ""})
  )
  show(pool)
end
