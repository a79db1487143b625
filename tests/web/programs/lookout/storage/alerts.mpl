##! Storage and evaluation of alert rules and alerts.

from Types.Alert import Alert, AlertRule

pub fn create_rule(pool :: PoolHandle, project_id :: String, changeset) do
  let own = Map.put(Changeset.changes(changeset), "project_id", project_id)
  Repo.insert(pool, "alert_rules", own)
end

pub fn enabled_rules(pool :: PoolHandle) -> List<AlertRule> ! String do
  let rows = Repo.all(
    pool,
    Query.from("alert_rules")
      |> Query.where(:enabled, "true")
  )?
  let good = for row in rows do
    AlertRule.from_row(row)?
  end
  Ok(good)
end

# Counts the events at the rule's level within its time window.
pub fn events_in_window(pool :: PoolHandle, rule :: AlertRule) -> Int ! String do
  let since = Expr.sub(
    Expr.fn_call("now", []),
    Pg.cast(Expr.value("${rule.window_minutes} minutes"), "interval")
  )
  let query = Query.from("events")
    |> Query.where(:project_id, rule.project_id)
    |> Query.where(:level, rule.level)
    |> Query.where_expr(Expr.gte(Expr.column("received_at"), since))
  Repo.count(pool, query)
end

# Checks whether the rule has an unresolved alert, or any alert within its time window.
pub fn has_alert(pool :: PoolHandle, rule :: AlertRule) -> Bool ! String do
  let query = Query.from("alerts")
    |> Query.where(:rule_id, rule.id)
    |> Query.where_raw("(status <> 'resolved' OR triggered_at > now() - ?::interval)", [
      "${rule.window_minutes} minutes"
    ])
  Repo.exists(pool, query)
end

pub fn raise_alert(pool :: PoolHandle, rule :: AlertRule, count :: Int) -> Alert ! String do
  let row = Repo.insert(pool, "alerts", %{
    "rule_id" => rule.id,
    "project_id" => rule.project_id,
    "message" => "${rule.name}: ${count} events in ${rule.window_minutes} minutes"
  })?
  Alert.from_row(row)
end

pub fn list_alerts(pool :: PoolHandle, project_id :: String, status :: String) -> List<Result<Alert, String>> ! String do
  if String.length(status) == 0 do
    Pool.query_as(
      pool,
      "SELECT * FROM alerts WHERE project_id = $1 ORDER BY triggered_at DESC LIMIT 100",
      [project_id],
      Alert.from_row
    )
  else
    Pool.query_as(
      pool,
      "SELECT * FROM alerts WHERE project_id = $1 AND status = $2 ORDER BY triggered_at DESC LIMIT 100",
      [project_id, status],
      Alert.from_row
    )
  end
end

# Advances an alert (open, acknowledged, resolved) and records the time of the change.
pub fn move_alert(
  pool :: PoolHandle,
  alert_id :: String,
  from_status :: List<String>,
  to_status :: String
) -> Alert ! String do
  let movable = Query.from("alerts")
    |> Query.where(:id, alert_id)
    |> Query.where_in(:status, from_status)
  let row = Repo.update_where_expr(
    pool,
    "alerts",
    %{"status" => Expr.value(to_status), to_status <> "_at" => Expr.fn_call("now", [])},
    movable
  )?
  Alert.from_row(row)
end
