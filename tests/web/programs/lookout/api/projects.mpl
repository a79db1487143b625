##! Projects, keys and settings.

from Types.Account import Role
from Types.Project import Project, ApiKey, ProjectSettings
from Types.Failure import Failure, reply
from Auth.Access import current_user, require_role, require_project
from Api.Params import path_param, body_fields, valid_fields, array
from Services.Registry import current_pool
from Storage.Queries import keep_good, write_audit
from Storage.Projects import (
  create_project,
  projects_of,
  find_project,
  keys_of,
  create_key,
  revoke_key,
  settings_of,
  settings_changes,
  save_settings
)

fn new_project(request :: Request) -> String ! Failure do
  let team_id = path_param(request, "team_id")?
  let user = require_role(request, team_id, Admin)?
  let changeset = Changeset.cast(
    %{"platform" => "other"},
    body_fields(request, ["name", "platform"]),
    [:name, :platform]
  )
    |> Changeset.validate_required([:name, :platform])
    |> Changeset.validate_inclusion(:platform, ["web", "mobile", "server", "other"])
  let fields = valid_fields(changeset)?
  let platform = if Map.has_key(fields, "platform") do
    Map.get(fields, "platform")
  else
    "other"
  end
  let made = create_project(current_pool(), team_id, Map.get(fields, "name"), platform)?
  let _ = write_audit(current_pool(), user.id, "project.create", Map.get(made, "id"))?
  Ok(Json.encode_map(made))
end

pub fn handle_create_project(request :: Request) -> Response do
  reply(201, new_project(request))
end

# Serialized manually, because a row with preloaded associations has no struct.
fn project_line(row :: Map<String, Any>) -> String do
  let team = Map.get(row, "team")
  json {
    id: Map.get(row, "id"),
    name: Map.get(row, "name"),
    platform: Map.get(row, "platform"),
    team: Map.get(team, "name")
  }
end

fn my_projects(request :: Request) -> String ! Failure do
  let user = current_user(request)?
  let rows = projects_of(current_pool(), user.id)?
  Ok(array(List.map(rows, project_line)))
end

pub fn handle_list_projects(request :: Request) -> Response do
  reply(200, my_projects(request))
end

fn one_project(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Viewer)?
  let project = find_project(current_pool(), project_id)?
  Ok(Json.encode(project))
end

pub fn handle_get_project(request :: Request) -> Response do
  reply(200, one_project(request))
end

fn project_keys(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Member)?
  let keys = keep_good(keys_of(current_pool(), project_id)?, "api_keys")
  Ok(array(List.map(keys, fn (key) -> Json.encode(key) end)))
end

pub fn handle_list_keys(request :: Request) -> Response do
  reply(200, project_keys(request))
end

fn new_api_key(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Admin)?
  let label = Json.get(Request.body(request), "label")
  let row = create_key(current_pool(), project_id, label)?
  Ok(json { id: Map.get(row, "id"), api_key: Map.get(row, "key_value") })
end

pub fn handle_create_key(request :: Request) -> Response do
  reply(201, new_api_key(request))
end

fn drop_key(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let key_id = path_param(request, "key_id")?
  let _ = require_project(request, project_id, Admin)?
  case revoke_key(current_pool(), project_id, key_id) do
    Ok(_) -> Ok("")
    Err("update_where: no rows matched") -> Err(Missing("key"))
    Err(reason) -> Err(Failure.from(reason))
  end
end

pub fn handle_revoke_key(request :: Request) -> Response do
  reply(204, drop_key(request))
end

fn project_settings(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Viewer)?
  let settings = settings_of(current_pool(), project_id)?
  Ok(Json.encode(settings))
end

pub fn handle_get_settings(request :: Request) -> Response do
  reply(200, project_settings(request))
end

fn new_settings(request :: Request) -> String ! Failure do
  let project_id = path_param(request, "project_id")?
  let _ = require_project(request, project_id, Admin)?
  let params = body_fields(request, ProjectSettings.__fields__())
  let changes = valid_fields(settings_changes(params))?
  let settings = save_settings(current_pool(), project_id, changes)?
  Ok(Json.encode(settings))
end

pub fn handle_put_settings(request :: Request) -> Response do
  reply(200, new_settings(request))
end

pub fn project_routes(router :: Router) -> Router do
  router
    |> HTTP.on_post("/api/v1/teams/:team_id/projects", handle_create_project)
    |> HTTP.on_get("/api/v1/projects", handle_list_projects)
    |> HTTP.on_get("/api/v1/projects/:project_id", handle_get_project)
    |> HTTP.on_get("/api/v1/projects/:project_id/keys", handle_list_keys)
    |> HTTP.on_post("/api/v1/projects/:project_id/keys", handle_create_key)
    |> HTTP.on_delete("/api/v1/projects/:project_id/keys/:key_id", handle_revoke_key)
    |> HTTP.on_get("/api/v1/projects/:project_id/settings", handle_get_settings)
    |> HTTP.on_put("/api/v1/projects/:project_id/settings", handle_put_settings)
end
