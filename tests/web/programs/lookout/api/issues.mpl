##! Endpoints for issues, their events and their comments.

from Types.Account import Role
from Types.Issue import Issue, Comment
from Types.Failure import Failure, reply
from Auth.Access import require_project
from Api.Params import path_param, query_param, body_fields, array
from Services.Registry import current_pool
from Storage.Queries import keep_good, page_size, write_audit
from Storage.Events import events_of_issue, search_events, tag_values
from Storage.Issues import list_issues, count_issues, next_cursor, issue_with_comments, change_issue
from Stream.Rooms import announce

fn level_list(text :: String) -> List<String> do
  List.filter(String.split(text, ","), fn (level) -> String.length(level) > 0 end)
end

fn project_issues(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Viewer)?
  let pool = current_pool()
  let status = query_param(request, "status", "unresolved")
  let levels = level_list(query_param(request, "level", ""))
  let size = page_size(Request.query(request, "size"))
  let rows = list_issues(pool, project_id, status, levels, query_param(request, "cursor", ""), size)?
  let issues = keep_good(List.map(rows, Issue.from_row), "issues")
  let total = count_issues(pool, project_id, status, levels)?
  Ok(json { issues: issues, total: total, next: next_cursor(issues, size) })
end

pub fn handle_list_issues(request :: Request) -> Response do
  reply(200, project_issues(request))
end

# Loads an issue. Fails unless the user has the required role in its project's team.
fn issue_for(request :: Request, least :: Role) -> Issue ! Failure do
  let issue_id = path_param(request, "issue_id")?
  let row = Repo.get(current_pool(), "issues", issue_id)?
  let issue = Issue.from_row(row)?
  let _ = require_project(request, issue.project_id, least)?
  Ok(issue)
end

fn comment_json(row :: Map<String, String>) -> String do
  json { text: Map.get(row, "body"), by: Map.get(row, "user_id"), at: Map.get(row, "inserted_at") }
end

fn one_issue(request :: Request) -> String ! Failure do
  let issue = issue_for(request, Viewer)?
  let full = issue_with_comments(current_pool(), issue.id)?
  let comments = List.map(Map.get(full, "comments"), comment_json)
  let project = Map.get(full, "project")
  Ok(
    "{\"issue\":"
      <> Json.encode(issue)
      <> ",\"project\":"
      <> Json.encode_string(Map.get(project, "name"))
      <> ",\"comments\":"
      <> array(comments)
      <> "}"
  )
end

pub fn handle_get_issue(request :: Request) -> Response do
  reply(200, one_issue(request))
end

fn other_state(request :: Request) -> String ! Failure do
  let issue = issue_for(request, Member)?
  let params = body_fields(request, ["status", "assigned_to", "title"])
  case change_issue(current_pool(), issue.id, params)? do
    Err(changeset) -> Err(Invalid(Changeset.errors(changeset)))
    Ok(row) -> do
      let changed = Issue.from_row(row)?
      announce(
        issue.project_id,
        issue.level,
        json { kind: "issue", issue_id: issue.id, status: changed.status }
      )
      Ok(Json.encode(changed))
    end
  end
end

pub fn handle_put_issue(request :: Request) -> Response do
  reply(200, other_state(request))
end

fn new_comment(request :: Request) -> String ! Failure do
  let issue = issue_for(request, Member)?
  let user = require_project(request, issue.project_id, Member)?
  let params = Map.merge(body_fields(request, ["body"]), %{
    "issue_id" => issue.id,
    "user_id" => user.id
  })
  let changeset = Changeset.cast(%{}, params, [:body, :issue_id, :user_id])
    |> Changeset.validate_required([:body])
    |> Changeset.validate_length(:body, 1, 2000)
  case Repo.insert_changeset(current_pool(), "comments", changeset) do
    Err(rejected) -> Err(Invalid(%{"body" => Changeset.get_error(rejected, :body)}))
    Ok(row) -> do
      let comment = Comment.from_row(row)?
      Ok(Json.encode(comment))
    end
  end
end

pub fn handle_create_comment(request :: Request) -> Response do
  reply(201, new_comment(request))
end

# jsonb columns are returned as JSON text, so they need no encoding.
fn event_json(row :: Map<String, String>) -> String do
  let tags :: Json = Map.get(row, "tags")
  let frames :: Json = Map.get(row, "frames")
  json {
    id: Map.get(row, "id"),
    level: Map.get(row, "level"),
    message: Map.get(row, "message"),
    environment: Map.get(row, "environment"),
    received_at: Map.get(row, "received_at"),
    tags: tags,
    frames: frames
  }
end

fn issue_events(request :: Request) -> String ! Failure do
  let issue = issue_for(request, Viewer)?
  let size = page_size(Request.query(request, "size"))
  let rows = events_of_issue(current_pool(), issue.id, query_param(request, "before", ""), size)?
  Ok(array(List.map(rows, event_json)))
end

pub fn handle_issue_events(request :: Request) -> Response do
  reply(200, issue_events(request))
end

fn found_events(request :: Request) -> String ! Failure do
  let project_id = query_param(request, "project", "")
  let _ = require_project(request, project_id, Viewer)?
  let tag = String.split(query_param(request, "tag", ""), ":")
  let tags = if List.length(tag) == 2 do
    Json.encode_map(%{List.head(tag) => List.last(tag)})
  else
    "{}"
  end
  let rows = search_events(
    current_pool(),
    project_id,
    query_param(request, "q", ""),
    tags,
    page_size(Request.query(request, "size"))
  )?
  let hits = for row in rows do
    json {
      id: Map.get(row, "id"),
      issue_id: Map.get(row, "issue_id"),
      message: Map.get(row, "message"),
      rank: String.to_float(Map.get(row, "rank"))
    }
  end
  Ok(json { hits: hits })
end

pub fn handle_search(request :: Request) -> Response do
  reply(200, found_events(request))
end

fn issue_tags(request :: Request) -> String ! Failure do
  let issue = issue_for(request, Viewer)?
  let rows = tag_values(current_pool(), issue.id)?
  Ok(array(List.map(rows, fn (row) -> Json.encode_map(row) end)))
end

pub fn handle_issue_tags(request :: Request) -> Response do
  reply(200, issue_tags(request))
end

pub fn issue_routes(router :: Router) -> Router do
  router
    |> HTTP.on_get("/api/v1/projects/:project_id/issues", handle_list_issues)
    |> HTTP.on_get("/api/v1/issues/:issue_id", handle_get_issue)
    |> HTTP.on_put("/api/v1/issues/:issue_id", handle_put_issue)
    |> HTTP.on_get("/api/v1/issues/:issue_id/events", handle_issue_events)
    |> HTTP.on_post("/api/v1/issues/:issue_id/comments", handle_create_comment)
    |> HTTP.on_get("/api/v1/issues/:issue_id/tags", handle_issue_tags)
    |> HTTP.on_get("/api/v1/issues/search", handle_search)
end
