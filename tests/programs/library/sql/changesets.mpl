struct User do
  id :: Int
  name :: String
  age :: Int
  height :: Float
  member :: Bool
  has_many :posts, Post
end deriving(Schema, Row)

fn edit(params) = Changeset.cast(%{"name" => "Ada", "town" => "Rome"}, params, [:age, :name, :town])

fn typed(params) do
  Changeset.cast_with_types(%{}, params, [:age, :height, :member, :name], User.__field_types__())
end

fn number(text :: String, gt, lt, gte, lte) do
  edit(%{"age" => text})
    |> Changeset.validate_number(:age, gt, lt, gte, lte)
    |> Changeset.get_error(:age)
end

fn main() do
  # Only allowed fields are included, in the order in which they are listed.
  let changes = edit(%{"admin" => "true", "name" => "Bo", "age" => "7"})
  println(
    "${Changeset.changes(changes)} ${Changeset.valid(changes)} ${Changeset.get_change(changes, :age)}|${Changeset.get_change(changes, :town)}|"
  )

  # An existing value satisfies the requirement, unless the change clears it.
  println(
    "${Changeset.errors(edit(%{"town" => ""}) |> Changeset.validate_required([:name, :town, :age]))}"
  )

  # The first error for a field is retained, and later checks still run.
  let checked = edit(%{"name" => "Zoë", "town" => "x", "age" => "old"})
    |> Changeset.validate_length(:name, 4, -1)
    |> Changeset.validate_format(:name, "@")
    |> Changeset.validate_length(:town, -1, 0)
    |> Changeset.validate_number(:age, 1, -1, -1, -1)
  println("${Changeset.errors(checked)} ${Changeset.valid(checked)}")
  println("${Changeset.valid(edit(%{"name" => "Zoë"}) |> Changeset.validate_length(:name, 3, 3))}")

  # An absent field passes.
  let absent = edit(%{})
    |> Changeset.validate_length(:name, 9, 9)
    |> Changeset.validate_format(:name, "@")
    |> Changeset.validate_inclusion(:name, [])
    |> Changeset.validate_number(:age, 9, 9, 9, 9)
  println("${Changeset.valid(absent)}")
  println(
    "${Changeset.errors(edit(%{"town" => "Oslo", "name" => "Bo"}) |> Changeset.validate_inclusion(:town, ["Rome"]) |> Changeset.validate_inclusion(:name, ["Bo"]) |> Changeset.validate_format(:name, "o"))}"
  )

  println(number("3", 3, -1, -1, -1))
  println(number("3", -1, 3, -1, -1))
  println(number("3", -1, -1, 4, -1))
  println(number("3", -1, -1, -1, 2))
  println(number("9", 10, 5, -1, -1))
  println(number("3.5", -1, -1, -1, -1))
  println("[${number("3", 2, 4, 3, 3)}]")

  # Strings are cast to the column types.
  println(
    "${Changeset.changes(typed(%{"age" => " +07 ", "height" => "1.50", "member" => "YES", "name" => " x "}))}"
  )
  let wrong = typed(%{"age" => "7.5", "height" => "tall", "member" => " true", "name" => ""})
  println("${Changeset.changes(wrong)} ${Changeset.errors(wrong)}")

  println("${changes}")
  println("${Query.from(User.__table__()) |> Query.select(User.__fields__())}")
  println(
    "${User.__relationship_meta__()} ${User.from_row(%{"id" => "1", "name" => "Ada", "age" => " 7", "height" => "1", "member" => "t"})}"
  )
end
