##! Users and their sessions.

from Types.Account import User

# The table stores only a hash of each token.
fn digest(token :: String) -> String do
  Crypto.sha256("lookout:" <> token)
end

pub fn create_user(pool :: PoolHandle, email :: String, name :: String, password :: String) -> User ! String do
  let salt = Pg.gen_salt("bf", 4)
  let row = Repo.insert_expr(pool, "users", %{
    "email" => Expr.fn_call("lower", [Expr.value(email)]),
    "name" => Expr.value(name),
    "password_hash" => Pg.crypt(Expr.value(password), salt)
  })?
  User.from_row(row)
end

pub fn check_password(pool :: PoolHandle, email :: String, password :: String) -> User ! String do
  let stored = Expr.column("password_hash")
  let query = Query.from(User.__table__())
    |> Query.where(:email, String.to_lower(email))
    |> Query.where_expr(Expr.eq(stored, Pg.crypt(Expr.value(password), stored)))
  let row = Repo.one(pool, query)?
  User.from_row(row)
end

pub fn open_session(pool :: PoolHandle, user_id :: String) -> String ! String do
  let token = Crypto.uuid4()
  let sql = Orm.build_insert("sessions", ["token_hash", "user_id"], ["id"])
  let rows = Pool.query(pool, sql, [digest(token), user_id])?
  if List.length(rows) == 1 do
    Ok(token)
  else
    Err("no session was opened")
  end
end

pub fn close_session(pool :: PoolHandle, token :: String) -> Int ! String do
  let sql = Orm.build_delete("sessions", ["token_hash ="], [])
  Pool.execute(pool, sql, [digest(token)])
end

pub fn user_of_session(pool :: PoolHandle, token :: String) -> User ! String do
  let query = Query.from("users")
    |> Query.select_raw(["users.*"])
    |> Query.join(:inner, "sessions", "sessions.user_id = users.id")
    |> Query.where_raw("sessions.token_hash = ? AND sessions.expires_at > now()", [digest(token)])
  let row = Repo.one(pool, query)?
  User.from_row(row)
end
