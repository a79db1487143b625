fn i() -> Query = Query.from("i")

fn filtered() -> Query do
  Query.from("p")
    |> Query.select(["id"])
    |> Query.where_in(:org, ["z", "y"])
    |> Query.where_not_in(:org, ["x"])
    |> Query.where_between(:n, "1", "2")
    |> Query.where_or([:a, :b], ["3", "4"])
    |> Query.where_expr(Expr.gt(Expr.column("n"), Expr.value("5")))
    |> Query.join(:inner, "q", "q.id = p.q")
    |> Query.order_by(:id, :asc)
    |> Query.limit(6)
end

fn main() do
  println("${Query.from("beds")}")
  println(
    "${Query.from("beds") |> Query.select(["id", "crop"]) |> Query.where(:crop, "leek") |> Query.where_op(:width, :gte, "3") |> Query.order_by(:id, :desc) |> Query.limit(5)}"
  )
  println("${i() |> Query.where_null(:sold) |> Query.where_not_in(:crop, ["a", "b"])}")
  println("${i() |> Query.where_or([:a, :b], ["1", "2"]) |> Query.where_between(:c, "3", "4")}")
  println("${i() |> Query.where(:a, "x") |> Query.where_raw("lower(b) = $1 or c = $1", ["y"])}")
  println(
    "${Query.from("o") |> Query.select_sum(:amt) |> Query.group_by(:k) |> Query.having("sum(amt) >", "9")}"
  )
  println("${Query.from("o") |> Query.join_as(:left, "users", "u", "u.id = o.uid")}")
  println(
    "${Query.from("o") |> Query.select_expr(Expr.label(Expr.add(Expr.column("n"), Expr.value("2")), "m")) |> Query.where(:id, "7")}"
  )
  println(
    "${i() |> Query.where_sub(:pid, Query.from("p") |> Query.select(["id"]) |> Query.where(:org, "z"))}"
  )

  # A subquery is rendered in full, and its parameters are numbered at its position.
  println(
    "${i() |> Query.where(:a, "0") |> Query.where_sub(:pid, filtered()) |> Query.where(:b, "7")}"
  )

  # All operators. `IN` with an empty list matches nothing.
  let compare = fn op -> Query.where_op(i(), :f, op, "v") end
  for op in [:eq, :neq, :lt, :gt, :lte, :gte, :like, :ilike] do
    println("${compare(op)}")
  end
  println(
    "${i() |> Query.where_in(:f, []) |> Query.where_not_in(:f, []) |> Query.where_not_null(:g)}"
  )

  # Clauses are rendered in a fixed order, regardless of the order of the calls.
  println(
    "${i() |> Query.offset(3) |> Query.fragment("FOR ? UPDATE", ["f"]) |> Query.having("n <", "h") |> Query.group_by_raw("x") |> Query.order_by_raw("r") |> Query.order_by(:s, :asc) |> Query.where(:w, "w") |> Query.select_expr(Expr.value("s")) |> Query.join(:right, "j", "true") |> Query.join(:inner, "k", "true") |> Query.limit(2)}"
  )
  println("${i() |> Query.limit(5) |> Query.offset(6) |> Query.limit(-1) |> Query.offset(-1)}")
  println(
    "${i() |> Query.select(["x"]) |> Query.select_count() |> Query.select(["issues.id"]) |> Query.select_raw(["a AS b"]) |> Query.select_count_field(:f) |> Query.select_avg(:f) |> Query.select_min(:f) |> Query.select_max(:f) |> Query.select_count() |> Query.select_exprs([Expr.column("t.*"), Expr.null()])}"
  )

  # Placeholders in raw SQL fragments.
  println(
    "${i() |> Query.where(:a, "1") |> Query.where_raw("b = ? AND c = ? AND d ?? 'k?' AND \"e?\" = 'it''s $1'", ["2", "3"])}"
  )
  println("${i() |> Query.where(:a, "1") |> Query.where_raw("b = $2 AND c = $1", ["2", "3"])}")
  println("${Query.from("we\"ird") == Query.from("we\"ird")} ${Query.from("we\"ird")}")
end
