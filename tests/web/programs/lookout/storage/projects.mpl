##! Projects, their API keys and their settings.

from Types.Project import Project, ApiKey, ProjectSettings

# Creates a project, its settings and its first API key in one transaction.
pub fn create_project(pool :: PoolHandle, team_id :: String, name :: String, platform :: String) -> Map<String, String> ! String do
  let conn = Pool.checkout(pool)?
  let key = new_key()
  let id = Crypto.uuid4()
  let made = Pg.transaction(conn, fn (c) do
    let _ = Pg.execute(
      c,
      "INSERT INTO projects (id, team_id, name, platform) VALUES ($1, $2, $3, $4)",
      [id, team_id, name, platform]
    )?
    let _ = Pg.execute(c, "INSERT INTO project_settings (project_id) VALUES ($1)", [id])?
    let _ = Pg.execute(
      c,
      "INSERT INTO api_keys (project_id, label, key_value) VALUES ($1, 'default', $2)",
      [id, key]
    )?
    Ok(())
  end)
  Pool.checkin(pool, conn)
  case made do
    Ok(_) -> Ok(%{"id" => id, "api_key" => key})
    Err(reason) -> Err(reason)
  end
end

fn new_key() -> String do
  "lk_" <> String.replace(Crypto.uuid4(), "-", "")
end

# Returns the projects of all of a user's teams, each with its team.
pub fn projects_of(pool :: PoolHandle, user_id :: String) do
  let rows = Repo.query_raw(
    pool,
    """
    SELECT p.* FROM projects p
    JOIN memberships m ON m.team_id = p.team_id
    WHERE m.user_id = $1::uuid
    ORDER BY p.name
    """,
    [user_id]
  )?
  Repo.preload(pool, rows, ["team"], Project.__relationship_meta__())
end

pub fn find_project(pool :: PoolHandle, project_id :: String) -> Project ! String do
  let row = Repo.get(pool, Project.__table__(), project_id)?
  Project.from_row(row)
end

pub fn keys_of(pool :: PoolHandle, project_id :: String) -> List<Result<ApiKey, String>> ! String do
  let sql = Orm.build_select(
    "api_keys",
    ApiKey.__fields__(),
    ["project_id ="],
    ["inserted_at asc"],
    -1,
    -1
  )
  Pool.query_as(pool, sql, [project_id], ApiKey.from_row)
end

pub fn create_key(pool :: PoolHandle, project_id :: String, label :: String) -> Map<String, String> ! String do
  Repo.insert(pool, "api_keys", %{
    "project_id" => project_id,
    "label" => label,
    "key_value" => new_key()
  })
end

pub fn revoke_key(pool :: PoolHandle, project_id :: String, key_id :: String) -> Map<String, String> ! String do
  let valid = Query.from("api_keys")
    |> Query.where(:id, key_id)
    |> Query.where(:project_id, project_id)
    |> Query.where_null(:revoked_at)
  Repo.update_where_expr(pool, "api_keys", %{"revoked_at" => Expr.fn_call("now", [])}, valid)
end

# Returns the project that a key belongs to, and records the use of the key.
pub fn project_of_key(pool :: PoolHandle, key :: String) -> String ! String do
  let valid = Query.from("api_keys")
    |> Query.where(:key_value, key)
    |> Query.where_null(:revoked_at)
  let row = Repo.one(pool, valid)?
  Ok(Map.get(row, "project_id"))
end

pub fn touch_key(pool :: PoolHandle, key :: String) -> Int ! String do
  let sql = Orm.build_update("api_keys", ["last_used_at"], ["key_value ="], [])
  Pool.execute(pool, sql, [DateTime.to_iso8601(DateTime.utc_now()), key])
end

pub fn settings_of(pool :: PoolHandle, project_id :: String) -> ProjectSettings ! String do
  let row = Repo.get_by(pool, "project_settings", "project_id", project_id)?
  ProjectSettings.from_row(row)
end

pub fn settings_changes(params :: Map<String, String>) do
  let allowed = [:retention_days, :sample_rate, :notify, :webhook_url]
  Changeset.cast_with_types(%{}, params, allowed, ProjectSettings.__field_types__())
    |> Changeset.validate_number(:retention_days, 0, 366, -1, -1)
    |> Changeset.validate_format(:webhook_url, "://")
end

pub fn save_settings(pool :: PoolHandle, project_id :: String, changes :: Map<String, String>) -> ProjectSettings ! String do
  if Map.size(changes) == 0 do
    settings_of(pool, project_id)
  else
    let all = Map.put(changes, "project_id", project_id)
    let row = Repo.insert_or_update(
      pool,
      "project_settings",
      all,
      ["project_id"],
      Map.keys(changes)
    )?
    ProjectSettings.from_row(row)
  end
end
