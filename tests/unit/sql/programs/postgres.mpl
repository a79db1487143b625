# PostgreSQL-specific features.

fn names(rows) = String.join(List.map(rows, fn row -> row["name"] end), " ")

fn partitions(pool :: PoolHandle) -> Int ! String do
  let table = "daily \"events\""
  Pg.create_range_partitioned_table(
    pool,
    table,
    ["id:BIGINT:NOT NULL", "day:DATE:NOT NULL", "PRIMARY KEY (id, day)"],
    "day"
  )?
  println(
    "${Pg.create_daily_partitions_ahead(pool, table, 3)} ${Pg.create_daily_partitions_ahead(pool, table, 3)}"
  )
  Migration.execute(
    pool,
    "CREATE TABLE \"daily \"\"events\"\"_20200101\" PARTITION OF \"daily \"\"events\"\"\" FOR VALUES FROM ('2020-01-01') TO ('2020-01-02')"
  )?
  Migration.execute(
    pool,
    "CREATE TABLE \"daily \"\"events\"\"_old\" PARTITION OF \"daily \"\"events\"\"\" FOR VALUES FROM ('2019-01-01') TO ('2019-01-02')"
  )?
  println(
    "${Repo.query_raw(pool, "SELECT count(*) FROM pg_inherits JOIN pg_class ON oid = inhrelid WHERE relkind = 'r'", [])?}"
  )
  let old = Pg.list_daily_partitions_before(pool, table, 0)?
  println(
    "${old} ${Pg.list_daily_partitions_before(pool, table, 100000)} ${Pg.list_daily_partitions_before(pool, "none", 0)}"
  )
  Pg.drop_partition(pool, List.head(old))?
  println("${Pg.list_daily_partitions_before(pool, table, 0)}")
  Repo.execute_raw(
    pool,
    "INSERT INTO \"daily \"\"events\"\"\" VALUES (1, current_date), (2, current_date + 2)",
    []
  )
end

fn search(pool :: PoolHandle) -> Int ! String do
  Migration.create_table(pool, "teas", [
    "id:BIGSERIAL:PRIMARY KEY",
    "name:TEXT:UNIQUE",
    "about:TEXT",
    "tags:JSONB:NOT NULL DEFAULT '{}'::jsonb"
  ])?
  Pg.create_gin_index(pool, "teas", "teas_tags", "tags", "pg_catalog.jsonb_path_ops")?
  let tags = fn text -> Pg.jsonb(Expr.value(text)) end
  Repo.insert_expr(pool, "teas", %{
    "name" => Expr.value("sencha"),
    "about" => Expr.value("green leaves, steamed"),
    "tags" => tags("{\"from\": \"Japan\"}")
  })?
  Repo.insert_expr(pool, "teas", %{
    "name" => Expr.value("assam"),
    "about" => Expr.value("a black tea"),
    "tags" => tags("{\"from\": \"India\"}")
  })?
  let teas = Query.from("teas")
  println(names(Repo.all(
    pool,
    teas
      |> Query.where_expr(Pg.jsonb_contains(Expr.column("tags"), tags("{\"from\": \"Japan\"}")))
  )?))
  let words = Pg.to_tsvector("english", Expr.column("about"))
  let wanted = Pg.plainto_tsquery("english", Expr.value("steaming leaves"))
  println(names(Repo.all(
    pool,
    teas
      |> Query.select_exprs([Expr.column("name"), Pg.ts_rank(words, wanted)])
      |> Query.where_expr(Pg.tsvector_matches(words, wanted))
  )?))
  println(
    "${Repo.one(pool, Query.from("teas") |> Query.select_expr(Expr.label(Pg.int(Pg.cast(Expr.value("7.6"), "numeric")), "n")))?}"
  )
  Ok(0)
end

fn passwords(pool :: PoolHandle) -> Int ! String do
  # Stubs for the functions of pgcrypto, which is not installed on every server.
  Migration.execute(
    pool,
    "CREATE FUNCTION gen_salt(text, integer) RETURNS text LANGUAGE sql AS 'SELECT $1 || $2'"
  )?
  Migration.execute(
    pool,
    "CREATE FUNCTION crypt(text, text) RETURNS text LANGUAGE sql AS 'SELECT md5($1 || left($2, 4)) || left($2, 4)'"
  )?
  let hash = Pg.crypt(Expr.value("secret"), Pg.gen_salt("bf", 12))
  let one = Query.from("teas")
    |> Query.select_expr(Expr.label(hash, "hash"))
  println("${String.length(Repo.one(pool, one)?["hash"])}")
  Ok(0)
end

fn refusals(pool :: PoolHandle) -> Int ! String do
  Migration.create_table(pool, "cups", [
    "id:INT:PRIMARY KEY",
    "tea_id:BIGINT:NOT NULL REFERENCES teas",
    "size:INT:CHECK (size > 0)"
  ])?
  for params in [
    %{"id" => "1"},
    %{"id" => "1", "tea_id" => "99"},
    %{"id" => "1", "tea_id" => "1", "size" => "0"},
    %{"id" => "1", "tea_id" => "1"},
    %{"id" => "1", "tea_id" => "1"}
  ] do
    let cup = Changeset.cast(%{}, params, [:id, :tea_id, :size])
    println("${Repo.insert_changeset(pool, "cups", cup)}")
  end
  Ok(0)
end

# Schema-qualified tables: each part of the name is quoted separately.
fn schemas(pool :: PoolHandle) -> Int ! String do
  Migration.execute(pool, "CREATE SCHEMA \"The archive\"")?
  let (orders, lines) = ("The archive.orders", "The archive.lines")
  Migration.create_table(pool, orders, ["id:BIGSERIAL:PRIMARY KEY", "title:TEXT:UNIQUE"])?
  Migration.create_table(pool, lines, ["order_id:BIGINT", "title:TEXT"])?
  Migration.add_column(pool, lines, "count:INT")?
  Migration.rename_column(pool, lines, "count", "n")?
  Migration.create_index(pool, lines, ["n"], "")?
  Migration.drop_index(pool, lines, ["n"])?
  Migration.create_index(pool, lines, ["n"], "unique:true")?
  let order = Repo.insert(pool, orders, %{"title" => "spring"})?
  Repo.insert(pool, lines, %{"order_id" => order["id"], "title" => "sencha", "n" => "1"})?
  Repo.update(pool, orders, "1", %{"title" => "summer"})?
  println("${Repo.get(pool, orders, "1")?}")
  let again = Changeset.cast(%{}, %{"title" => "summer"}, [:title])
  println("${Repo.insert_changeset(pool, orders, again)}")
  let both = Query.from(orders)
    |> Query.join_as(:inner, lines, "l", "l.order_id = orders.id")
    |> Query.select_exprs([Expr.column("orders.title"), Expr.label(Expr.column("l.title"), "tea")])
  println("${Repo.all(pool, both)?}")
  println(
    "${Repo.preload(pool, Repo.all(pool, Query.from(orders))?, ["lines"], ["has_many:lines:Line:order_id:${lines}"])?}"
  )
  println("${Repo.delete_where(pool, lines, Query.from(lines) |> Query.where(:n, "1"))}")
  Repo.delete(pool, orders, "1")?
  Migration.drop_column(pool, lines, "n")?
  Migration.drop_table(pool, lines)
end

fn main() do
  let pool = Pool.open(List.head(Env.args()), 1, 3, 5000)?
  partitions(pool)?
  search(pool)?
  passwords(pool)?
  refusals(pool)?
  schemas(pool)?
  println("${Repo.transaction(pool, fn conn ->
    let _ = Pg.execute(conn, "nonsense", [])
    Ok(1)
  end)}")
  Ok(())
end
