##! Endpoints to which applications submit reports.

from Types.Issue import Report
from Types.Failure import Failure, failure_response, reply
from Auth.Access import current_project
from Services.Meter import Meter
from Services.Registry import current_pool, current_meter
from Storage.Metrics import add_sample
from Storage.Projects import touch_key
from Ingest.Validation import read_report, check_report
from Ingest.Pipeline import accept

pub struct Batch do
  events :: List<Report>
end deriving(Json)

fn one_event(request :: Request, project_id :: String) -> Response do
  case read_report(Request.body(request)) do
    Err(failure) -> failure_response(failure)
    Ok(report) -> do
      case accept(project_id, report) do
        Ok(accepted) -> HTTP.response(202, Json.encode(accepted))
        Err(reason) -> failure_response(Failure.from(reason))
      end
    end
  end
end

fn metered(request :: Request, amount :: Int, next) -> Response do
  case current_project(request) do
    Err(failure) -> failure_response(failure)
    Ok(project_id) -> do
      if Meter.admit(current_meter(), project_id, amount) do
        next(project_id)
      else
        HTTP.response_with_headers(429, json { error: "rate_limited" }, %{"Retry-After" => "60"})
      end
    end
  end
end

pub fn handle_event(request :: Request) -> Response do
  metered(request, 1, fn (project_id) -> one_event(request, project_id) end)
end

# Validates all reports first, so an invalid report rejects the whole batch.
fn take_batch(project_id :: String, batch :: Batch) -> String ! Failure do
  let checked = for report in batch.events do
    check_report(report)?
  end
  let taken = for report in checked do
    accept(project_id, report)?
  end
  let fresh = List.filter(taken, fn (accepted) -> accepted.new_issue end)
  Ok(json { accepted: List.length(taken), new_issues: List.length(fresh) })
end

pub fn handle_batch(request :: Request) -> Response do
  case Batch.from_json(Request.body(request)) do
    Err(reason) -> reply(202, Err(Invalid(%{"body" => reason})))
    Ok(batch) -> metered(request, List.length(batch.events), fn (project_id) ->
      reply(202, take_batch(project_id, batch))
    end)
  end
end

fn take_metric(request :: Request) -> String ! Failure do
  let project_id = current_project(request)?
  let body = Request.body(request)
  case String.to_float(Json.get(body, "value")) do
    None -> Err(Invalid(%{"value" => "is not a number"}))
    Some(value) -> do
      let row = add_sample(current_pool(), project_id, Json.get(body, "name"), value)?
      Ok(json { name: Map.get(row, "name"), samples: String.to_int(Map.get(row, "samples")) })
    end
  end
end

pub fn handle_metric(request :: Request) -> Response do
  case Request.header(request, "X-Lookout-Key") do
    Some(key) -> do
      let _ = touch_key(current_pool(), key)
      reply(202, take_metric(request))
    end
    None -> HTTP.response(401, "")
  end
end

pub fn ingest_routes(router :: Router) -> Router do
  router
    |> HTTP.on_post("/api/v1/ingest/events", handle_event)
    |> HTTP.on_post("/api/v1/ingest/batch", handle_batch)
    |> HTTP.on_post("/api/v1/ingest/metrics", handle_metric)
end
