# Prints the same output on every database. The argument is the database URL.

struct Bed do
  id :: Int
  crop :: String
  width :: Int
  has_many :tools, Tool
end deriving(Schema, Row)

struct Tool do
  id :: Int
  name :: String
  belongs_to :bed, Bed
end deriving(Schema)

fn beds() -> Query = Query.from(Bed.__table__())
  |> Query.order_by(:id, :asc)

fn ids(rows :: List<Map<String, String>>) -> String = String.join(
  List.map(rows, fn row -> row["id"] end),
  " "
)

fn make(pool :: PoolHandle) -> Int ! String do
  Migration.create_table(pool, "beds", [
    "id:INTEGER:PRIMARY KEY",
    "crop:TEXT:NOT NULL UNIQUE",
    "width:INTEGER:NOT NULL DEFAULT 10"
  ])?
  Migration.create_table(pool, "tools", [
    "id:INTEGER:PRIMARY KEY",
    "name:TEXT",
    "bed_id:INTEGER:REFERENCES beds"
  ])?
  Migration.add_column(pool, "beds", "note:TEXT")?
  Migration.add_column(pool, "beds", "note:TEXT")?
  Migration.rename_column(pool, "beds", "note", "remark")?
  Migration.drop_column(pool, "beds", "remark")?
  Migration.drop_column(pool, "beds", "remark")?
  Migration.create_index(pool, "beds", ["width:desc"], "where:width > 0")?
  Migration.drop_index(pool, "beds", ["width"])
end

fn restock(pool :: PoolHandle, crop :: String) -> String ! String do
  let row = Repo.update_where_expr(
    pool,
    "beds",
    %{"width" => Expr.add(Expr.column("width"), Expr.value("10"))},
    Query.from("beds")
      |> Query.where(:crop, crop)
  )?
  Ok(Map.get(row, "width"))
end

fn read(pool :: PoolHandle) -> Int ! String do
  println("${Repo.get(pool, "beds", "1")?} ${Repo.get(pool, "beds", "9")}")
  println("${Repo.get_by(pool, "beds", "crop", "kale")?} ${Repo.one(pool, beds())?}")
  println(ids(Repo.all(
    pool,
    beds()
      |> Query.where_op(:width, :gt, "9")
      |> Query.offset(1)
  )?))
  println(ids(Repo.all(
    pool,
    beds()
      |> Query.where_op(:crop, :like, "L%")
  )?))
  println(ids(Repo.all(
    pool,
    beds()
      |> Query.where_op(:crop, :ilike, "L%")
  )?))
  println(ids(Repo.all(
    pool,
    beds()
      |> Query.where_in(:crop, ["kale", "rice"])
      |> Query.where_not_in(:id, [])
  )?))
  println(ids(Repo.all(
    pool,
    beds()
      |> Query.where_in(:crop, [])
  )?))
  println(ids(Repo.all(
    pool,
    beds()
      |> Query.where_raw("width = $2 OR id = $1 OR width = $2", ["3", "5"])
  )?))
  println(
    "${Repo.count(pool, Query.from("beds") |> Query.where_op(:width, :lt, "30"))?} ${Repo.exists(pool, beds() |> Query.where(:crop, "tea"))?} ${Repo.exists(pool, beds())?}"
  )
  let groups = Query.from("beds")
    |> Query.select_count()
    |> Query.select_max(:width)
    |> Query.group_by_raw("width > 9")
    |> Query.having("count(*) >", "1")
  println("${Repo.all(pool, groups)?}")
  let wide = Expr.case_when(
    [Expr.gt(Expr.fn_call("length", [Expr.column("crop")]), Expr.value("4"))],
    [Expr.value("long")],
    Expr.value("short")
  )
  println(
    "${Repo.all(pool, beds() |> Query.select(["crop"]) |> Query.select_expr(Expr.label(wide, "name")))?}"
  )
  Ok(0)
end

fn write(pool :: PoolHandle) -> Int ! String do
  println("${restock(pool, "leek")?} ${restock(pool, "tea")}")
  println(
    "${Repo.update(pool, "beds", "1", %{"width" => "7"})?} ${Repo.update(pool, "beds", "9", %{"width" => "7"})}"
  )
  println(
    "${Repo.insert_or_update(pool, "beds", %{"id" => "9", "crop" => "leek", "width" => "8"}, ["crop"], ["width"])?}"
  )
  println(
    "${Repo.insert_or_update_expr(pool, "beds", %{"id" => "9", "crop" => "leek", "width" => "9"}, ["crop"], %{"width" => Expr.excluded("width")})?}"
  )
  println(
    "${Repo.insert_expr(pool, "beds", %{"id" => Expr.value("4"), "crop" => Expr.call("upper", [Expr.value("tea")])})?}"
  )
  println("${Repo.delete(pool, "beds", "4")?} ${Repo.delete(pool, "beds", "4")}")
  println("${Repo.delete_where(pool, "beds", Query.from("beds") |> Query.where(:crop, "none"))?}")
  println(ids(Repo.delete_where_returning(
    pool,
    "beds",
    Query.from("beds")
      |> Query.where(:crop, "rice")
  )?))
  Ok(0)
end

fn save(pool :: PoolHandle, params) do
  case Repo.insert_changeset(pool, "beds", Changeset.cast(%{}, params, [:id, :crop, :width])) do
    Ok(row) -> println("saved ${row}")
    Err(changes) -> println("${Changeset.errors(changes)}")
  end
end

fn transactions(pool :: PoolHandle) -> Int ! String do
  let kept = Repo.transaction(pool, fn conn ->
    Pg.execute(conn, "UPDATE beds SET width = 1", [])
  end)
  let lost = Repo.transaction(pool, fn conn ->
    Pg.execute(conn, "DELETE FROM tools", [])?
    Err("changed my mind")
  end)
  let broken = Repo.transaction(pool, fn conn ->
    let count = Pg.execute(conn, "DELETE FROM tools", [])?
    Ok(count / (count - 3))
  end)
  println("${kept} ${lost} ${broken} ${Repo.count(pool, Query.from("tools"))?}")
  Ok(0)
end

fn related(pool :: PoolHandle) -> Int ! String do
  let metadata = Bed.__relationship_meta__() ++ Tool.__relationship_meta__()
  for bed in Repo.preload(pool, Repo.all(pool, beds())?, ["tools", "tools.bed"], metadata)? do
    let tools :: List<Map<String, Any>> = Map.get(bed, "tools")
    let names = List.map(tools, fn tool ->
      "${Map.get(tool, "name")} of ${Map.get(Map.get(tool, "bed"), "crop")}"
    end)
    println("${bed["crop"]}: ${names}")
    println(json { crop: Map.get(bed, "crop"), tools: Map.get(bed, "tools") })
  end
  let plain = Repo.preload(pool, Repo.all(pool, beds())?, ["tools"], metadata)?
  println(Json.encode(List.head(plain)))
  Ok(0)
end

fn main() do
  let pool = Pool.open(List.head(Env.args()), 1, 3, 5000)?
  make(pool)?
  Repo.insert(pool, "beds", %{"id" => "1", "crop" => "leek", "width" => "20"})?
  Repo.insert(pool, "beds", %{"id" => "2", "crop" => "kale"})?
  Repo.insert(pool, "beds", %{"id" => "3", "crop" => "rice", "width" => "5"})?
  Repo.execute_raw(
    pool,
    "INSERT INTO tools VALUES (1, 'hoe', 1), (2, 'rake', 1), (3, 'fork', NULL)",
    []
  )?
  read(pool)?
  write(pool)?
  save(pool, %{"id" => "5", "crop" => "leek"})
  save(pool, %{"id" => "5"})
  save(pool, %{"id" => "5", "crop" => "mint"})
  transactions(pool)?
  related(pool)?
  println("${List.map(Repo.all(pool, beds())?, Bed.from_row)}")
  Ok(())
end
