##! Issues: events with the same fingerprint.

from Types.Issue import Issue

# The first event opens an issue. Later events increment its count and reopen it if resolved.
pub fn record_issue(
  pool :: PoolHandle,
  project_id :: String,
  fingerprint :: String,
  title :: String,
  level :: String
) -> Map<String, String> ! String do
  let was_resolved = Expr.eq(Expr.column("issues.status"), Expr.value("resolved"))
  Repo.insert_or_update_expr(
    pool,
    "issues",
    %{"project_id" => project_id, "fingerprint" => fingerprint, "title" => title, "level" => level},
    ["project_id", "fingerprint"],
    %{
      "event_count" => Expr.add(Expr.column("issues.event_count"), Expr.value("1")),
      "last_seen" => Expr.fn_call("now", []),
      "level" => Expr.excluded("level"),
      "status" => Expr.case_when(
        [was_resolved],
        [Expr.value("regressed")],
        Expr.column("issues.status")
      )
    }
  )
end

fn filtered(project_id :: String, status :: String, levels :: List<String>) do
  let base = Query.from("issues")
    |> Query.where(:project_id, project_id)
  let by_status = if status == "all" do
    base
  else if status == "unresolved" do
    Query.where_not_in(base, :status, ["resolved", "archived"])
  else
    Query.where(base, :status, status)
  end
  if List.length(levels) == 0 do
    by_status
  else
    Query.where_in(by_status, :level, levels)
  end
end

# The cursor is "last_seen,id" of the last issue on the previous page.
fn after_cursor(query, cursor :: String) do
  case Regex.captures(~r/^([^,]+),([0-9a-f-]{36})$/, cursor) do
    None -> query
    Some(parts) -> Query.where_raw(query, "(last_seen, id) < (?::timestamptz, ?::uuid)", [
      List.get(parts, 1),
      List.get(parts, 2)
    ])
  end
end

pub fn list_issues(
  pool :: PoolHandle,
  project_id :: String,
  status :: String,
  levels :: List<String>,
  cursor :: String,
  size :: Int
) -> List<Map<String, String>> ! String do
  let query = filtered(project_id, status, levels)
    |> after_cursor(cursor)
    |> Query.order_by(:last_seen, :desc)
    |> Query.order_by(:id, :desc)
    |> Query.limit(size)
  Repo.all(pool, query)
end

pub fn count_issues(
  pool :: PoolHandle,
  project_id :: String,
  status :: String,
  levels :: List<String>
) -> Int ! String do
  Repo.count(pool, filtered(project_id, status, levels))
end

pub fn next_cursor(issues :: List<Issue>, size :: Int) -> String do
  if List.length(issues) < size do
    ""
  else
    let last = List.last(issues)
    last.last_seen <> "," <> last.id
  end
end

# Loads an issue with its comments and its project.
pub fn issue_with_comments(pool :: PoolHandle, issue_id :: String) do
  let row = Repo.get(pool, "issues", issue_id)?
  let full = Repo.preload(pool, [row], ["comments", "project"], Issue.__relationship_meta__())?
  Ok(List.head(full))
end

pub fn change_issue(pool :: PoolHandle, issue_id :: String, params :: Map<String, String>) do
  let row = Repo.get(pool, "issues", issue_id)?
  let changeset = Changeset.cast(row, params, [:status, :assigned_to, :title])
    |> Changeset.validate_required([:status, :title])
    |> Changeset.validate_inclusion(:status, ["open", "resolved", "archived", "regressed"])
    |> Changeset.validate_length(:title, 1, 200)
  Ok(Repo.update_changeset(pool, "issues", issue_id, changeset))
end
