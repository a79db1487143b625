##! Per-minute metrics and dashboard queries.

# Samples are aggregated into one row per project, name and minute.
pub fn add_sample(pool :: PoolHandle, project_id :: String, name :: String, value :: Float) -> Map<String, String> ! String do
  Repo.insert_or_update_expr(
    pool,
    "metrics",
    %{"project_id" => project_id, "name" => name, "bucket" => this_minute(), "total" => "${value}"},
    ["project_id", "name", "bucket"],
    %{
      "total" => Expr.add(Expr.column("metrics.total"), Expr.excluded("total")),
      "samples" => Expr.add(Expr.column("metrics.samples"), Expr.value("1"))
    }
  )
end

fn this_minute() -> String do
  String.slice(DateTime.to_iso8601(DateTime.utc_now()), 0, 16) <> ":00Z"
end

pub fn metric_summary(pool :: PoolHandle, project_id :: String) -> List<Map<String, String>> ! String do
  let average = Expr.div(
    Expr.fn_call("sum", [Expr.column("total")]),
    Expr.fn_call("sum", [Expr.column("samples")])
  )
  let query = Query.from("metrics")
    |> Query.select(["name"])
    |> Query.select_sum(:samples)
    |> Query.select_min(:total)
    |> Query.select_max(:total)
    |> Query.select_expr(Expr.label(average, "average"))
    |> Query.where(:project_id, project_id)
    |> Query.group_by(:name)
    |> Query.order_by(:name, :asc)
  Repo.all(pool, query)
end

pub fn volume(pool :: PoolHandle, project_id :: String, unit :: String) -> List<Map<String, String>> ! String do
  let query = Query.from("events")
    |> Query.select_raw(["date_trunc('${unit}', received_at) AS bucket", "count(*) AS count"])
    |> Query.where(:project_id, project_id)
    |> Query.group_by_raw("bucket")
    |> Query.order_by_raw("bucket")
  Repo.all(pool, query)
end

pub fn levels(pool :: PoolHandle, project_id :: String) -> List<Map<String, String>> ! String do
  let query = Query.from("events")
    |> Query.select(["level"])
    |> Query.select_count()
    |> Query.where(:project_id, project_id)
    |> Query.group_by(:level)
    |> Query.order_by_raw("count(*) DESC")
  Repo.all(pool, query)
end

# Returns the issues with the most events, with their comment counts.
pub fn top_issues(pool :: PoolHandle, project_id :: String, at_least :: Int) -> List<Map<String, String>> ! String do
  let query = Query.from("issues")
    |> Query.select_raw([
      "issues.id",
      "issues.title",
      "issues.event_count",
      "count(c.id) AS comments"
    ])
    |> Query.join_as(:left, "comments", "c", "c.issue_id = issues.id")
    |> Query.where_raw("issues.project_id = ?::uuid", [project_id])
    |> Query.group_by_raw("issues.id")
    |> Query.having("issues.event_count >=", "${at_least}")
    |> Query.order_by(:event_count, :desc)
    |> Query.limit(10)
  Repo.all(pool, query)
end
