##! Event storage, partitioned by day.

from Types.Issue import NewEvent

# Passes the whole batch in one parameter, as a JSON array.
pub fn insert_events(pool :: PoolHandle, events :: List<NewEvent>) -> Int ! String do
  let rows = List.map(events, fn (event) -> Json.encode(event) end)
  let batch = "[" <> String.join(rows, ",") <> "]"
  Pool.execute(
    pool,
    """
    INSERT INTO events (id, project_id, issue_id, level, message, environment, release, frames, tags)
    SELECT id, project_id, issue_id, level, message, environment, release, frames, tags
    FROM jsonb_to_recordset($1::jsonb) AS batch(
      id uuid, project_id uuid, issue_id uuid, level text, message text,
      environment text, release text, frames jsonb, tags jsonb)
    """,
    [batch]
  )
end

pub fn events_of_issue(pool :: PoolHandle, issue_id :: String, before :: String, size :: Int) -> List<Map<String, String>> ! String do
  let base = Query.from("events")
    |> Query.select([
      "id",
      "level",
      "message",
      "environment",
      "release",
      "tags",
      "frames",
      "received_at"
    ])
    |> Query.where(:issue_id, issue_id)
    |> Query.order_by(:received_at, :desc)
    |> Query.order_by(:id, :desc)
    |> Query.limit(size)
  let query = if String.length(before) > 0 do
    Query.where_raw(
      base,
      "(received_at, id) < (SELECT received_at, id FROM events WHERE id = ?::uuid)",
      [before]
    )
  else
    base
  end
  Repo.all(pool, query)
end

# Ranked full-text search, restricted to events that have the given tags.
pub fn search_events(
  pool :: PoolHandle,
  project_id :: String,
  text :: String,
  tags :: String,
  size :: Int
) -> List<Map<String, String>> ! String do
  let vector = Pg.to_tsvector("english", Expr.column("message"))
  let wanted = Pg.plainto_tsquery("english", Expr.value(text))
  let query = Query.from("events")
    |> Query.select(["id", "issue_id", "level", "message", "tags"])
    |> Query.select_expr(Expr.label(Pg.ts_rank(vector, wanted), "rank"))
    |> Query.where_expr(Expr.eq(Expr.column("project_id"), Pg.uuid(Expr.value(project_id))))
    |> Query.where_expr(Pg.tsvector_matches(vector, wanted))
    |> Query.where_expr(Pg.jsonb_contains(Expr.column("tags"), Pg.jsonb(Expr.value(tags))))
    |> Query.order_by_raw("rank DESC, received_at DESC")
    |> Query.limit(size)
  Repo.all(pool, query)
end

# Counts the occurrences of each tag value, most frequent first.
pub fn tag_values(pool :: PoolHandle, issue_id :: String) -> List<Map<String, String>> ! String do
  Repo.query_raw(
    pool,
    """
    SELECT tag.key AS tag, tag.value AS value, count(*) AS count
    FROM events, jsonb_each_text(events.tags) AS tag
    WHERE events.issue_id = $1::uuid
    GROUP BY tag.key, tag.value
    ORDER BY count(*) DESC, tag.key, tag.value
    LIMIT 20
    """,
    [issue_id]
  )
end
