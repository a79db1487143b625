##! Teams, their members and the members' roles.

from Types.Account import Team, Membership, Role, parse_role, role_name
from Types.Failure import Failure
from Storage.Queries import first_row

# Inserts both rows in one transaction, so a team is never visible without its owner.
pub fn create_team(pool :: PoolHandle, owner_id :: String, slug :: String, name :: String) -> Map<String, String> ! String do
  Repo.transaction(pool, fn (conn) do
    let teams = Pg.query(conn, "INSERT INTO teams (slug, name) VALUES ($1, $2) RETURNING *", [
      slug,
      name
    ])?
    let team = List.head(teams)
    let _ = Pg.execute(
      conn,
      "INSERT INTO memberships (team_id, user_id, role) VALUES ($1, $2, 'owner')",
      [Map.get(team, "id"), owner_id]
    )?
    Ok(team)
  end)
end

pub fn teams_of(pool :: PoolHandle, user_id :: String) -> List<Map<String, String>> ! String do
  let mine = Query.from("memberships")
    |> Query.select(["team_id"])
    |> Query.where(:user_id, user_id)
  Repo.all(
    pool,
    Query.from("teams")
      |> Query.where_sub(:id, mine)
      |> Query.order_by(:name, :asc)
  )
end

pub fn members_of(pool :: PoolHandle, team_id :: String) -> List<Result<Membership, String>> ! String do
  Pool.query_as(
    pool,
    """
    SELECT m.id, m.team_id, m.user_id, m.role, u.email, u.name
    FROM memberships m JOIN users u ON u.id = m.user_id
    WHERE m.team_id = $1
    ORDER BY u.email
    """,
    [team_id],
    Membership.from_row
  )
end

pub fn add_member(pool :: PoolHandle, team_id :: String, email :: String, role :: Role) -> Map<String, String> ! String do
  let user = Repo.get_by(pool, "users", "email", String.to_lower(email))?
  Repo.insert(pool, "memberships", %{
    "team_id" => team_id,
    "user_id" => Map.get(user, "id"),
    "role" => role_name(role)
  })
end

pub fn change_role(pool :: PoolHandle, team_id :: String, member_id :: String, role :: Role) -> Map<String, String> ! String do
  let theirs = Query.from("memberships")
    |> Query.where(:id, member_id)
    |> Query.where(:team_id, team_id)
  Repo.update_where(pool, "memberships", %{"role" => role_name(role)}, theirs)
end

# Unassigns the issues of a departing member.
fn free_issues(conn :: PgConn, user_id :: String, team_id :: String) -> Int ! String do
  Pg.execute(
    conn,
    """
    UPDATE issues SET assigned_to = NULL
    FROM projects
    WHERE projects.id = issues.project_id AND projects.team_id = $1 AND issues.assigned_to = $2
    """,
    [team_id, user_id]
  )
end

fn remove_with(conn :: PgConn, team_id :: String, member_id :: String) -> Int ! String do
  let sql = "DELETE FROM memberships WHERE id = $1 AND team_id = $2 AND role <> 'owner' RETURNING user_id"
  let gone = Pg.query(conn, sql, [member_id, team_id])?
  let freed = for row in gone do
    free_issues(conn, Map.get(row, "user_id"), team_id)?
  end
  Ok(List.length(freed))
end

# Returns the number of removed members. The owner cannot be removed.
pub fn remove_member(pool :: PoolHandle, team_id :: String, member_id :: String) -> Int ! String do
  let conn = Pool.checkout(pool)?
  let begun = Pg.begin(conn)
  let removed = remove_with(conn, team_id, member_id)
  let ended = case removed do
    Ok(_) -> Pg.commit(conn)
    Err(_) -> Pg.rollback(conn)
  end
  Pool.checkin(pool, conn)
  let _ = begun?
  let _ = ended?
  removed
end

pub fn role_in_team(pool :: PoolHandle, team_id :: String, user_id :: String) -> Role ! Failure do
  let query = Query.from("memberships")
    |> Query.where(:team_id, team_id)
    |> Query.where(:user_id, user_id)
  let rows = Repo.all(pool, query)?
  let row = first_row(rows, "not found")?
  case parse_role(Map.get(row, "role")) do
    Some(role) -> Ok(role)
    None -> Err(Broken("a role that nobody knows"))
  end
end
