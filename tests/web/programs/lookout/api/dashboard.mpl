##! Endpoints for a project's dashboard.

from Types.Account import Role
from Types.Failure import Failure, reply
from Auth.Access import require_project
from Api.Params import path_param, query_param
from Services.Registry import current_pool
from Storage.Metrics import volume, levels, top_issues, metric_summary

struct Bar do
  label :: String
  count :: Int
end deriving(Json)

fn number(text :: String) -> Int do
  case String.to_int(text) do
    Some(n) -> n
    None -> 0
  end
end

fn bars(rows :: List<Map<String, String>>, label :: String) -> List<Bar> do
  List.map(rows, fn (row) ->
    Bar {
      label: Map.get(row, label),
      count: number(Map.get(row, "count"))
    }
  end)
end

fn project_volume(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Viewer)?
  let unit = case query_param(request, "by", "hour") do
    "day" -> "day"
    "minute" -> "minute"
    _ -> "hour"
  end
  let rows = volume(current_pool(), project_id, unit)?
  let shown = bars(rows, "bucket")
  let total = List.reduce(shown, 0, fn (sum, bar) -> sum + bar.count end)
  Ok(json { by: unit, bars: shown, total: total })
end

pub fn handle_volume(request :: Request) -> Response do
  reply(200, project_volume(request))
end

fn project_levels(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Viewer)?
  let counts = List.reduce(levels(current_pool(), project_id)?, Map.new(), fn (sums, row) ->
    Map.put(sums, Map.get(row, "level"), number(Map.get(row, "count")))
  end)
  Ok(json { levels: counts })
end

pub fn handle_levels(request :: Request) -> Response do
  reply(200, project_levels(request))
end

fn project_top(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Viewer)?
  let rows = top_issues(current_pool(), project_id, number(query_param(request, "at_least", "1")))?
  let top = for row in rows do
    json {
      id: Map.get(row, "id"),
      title: Map.get(row, "title"),
      events: number(Map.get(row, "event_count")),
      comments: number(Map.get(row, "comments"))
    }
  end
  Ok(json { top: top })
end

pub fn handle_top(request :: Request) -> Response do
  reply(200, project_top(request))
end

fn project_metrics(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Viewer)?
  let rows = metric_summary(current_pool(), project_id)?
  let metrics = for row in rows do
    json {
      name: Map.get(row, "name"),
      samples: number(Map.get(row, "sum")),
      lowest: String.to_float(Map.get(row, "min")),
      highest: String.to_float(Map.get(row, "max")),
      average: String.to_float(Map.get(row, "average"))
    }
  end
  Ok(json { metrics: metrics })
end

pub fn handle_metrics(request :: Request) -> Response do
  reply(200, project_metrics(request))
end

pub fn dashboard_routes(router :: Router) -> Router do
  router
    |> HTTP.on_get("/api/v1/projects/:project_id/dashboard/volume", handle_volume)
    |> HTTP.on_get("/api/v1/projects/:project_id/dashboard/levels", handle_levels)
    |> HTTP.on_get("/api/v1/projects/:project_id/dashboard/top", handle_top)
    |> HTTP.on_get("/api/v1/projects/:project_id/dashboard/metrics", handle_metrics)
end
