##! The route table and middleware.

import Api.Accounts
import Api.Alerts
import Api.Dashboard
import Api.Issues
import Api.Projects
import Api.Teams
import Ingest.Routes
from Auth.Access import authenticate
from Services.EventWriter import EventWriter, WriterStats
from Services.Meter import Meter
from Services.Registry import current_pool, current_writer, current_meter, uptime

pub fn handle_health(request :: Request) -> Response do
  let stats = EventWriter.stats(current_writer())
  case Pool.query(
    current_pool(),
    "SELECT count(*) AS tables FROM pg_tables WHERE schemaname = $1",
    ["public"]
  ) do
    Ok(rows) -> HTTP.response(
      200,
      json {
        status: "ok",
        uptime: uptime(),
        tables: String.to_int(Map.get(List.head(rows), "tables")),
        writer: stats,
        refused: Meter.refused(current_meter())
      }
    )
    Err(reason) -> HTTP.response(503, json { status: "degraded", reason: reason, writer: stats })
  end
end

# Logs slow requests.
fn log_slow(request :: Request, next) -> Response do
  let before = DateTime.utc_now()
  let response = next(request)
  let taken = DateTime.diff(DateTime.utc_now(), before, :ms)
  if taken > 1000.0 do
    println("[lookout] #{Request.method(request)} #{Request.path(request)} took #{taken} ms")
  end
  response
end

pub fn build_router() -> Router do
  HTTP.router()
    |> HTTP.use(log_slow)
    |> HTTP.use(authenticate)
    |> HTTP.on_get("/health", handle_health)
    |> Accounts.account_routes()
    |> Teams.team_routes()
    |> Projects.project_routes()
    |> Routes.ingest_routes()
    |> Issues.issue_routes()
    |> Dashboard.dashboard_routes()
    |> Alerts.alert_routes()
end
