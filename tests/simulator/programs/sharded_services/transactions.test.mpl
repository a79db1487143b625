# The database transactions and connections of a key that survives a panic.

service Database do
  fn init() do
    let db = Sqlite.open(":memory:").unwrap()
    let pool = Pool.open("sqlite::memory:", 1, 1, 2000).unwrap()
    Sqlite.execute(db, "CREATE TABLE t (n integer)", []).unwrap()
    Pool.execute(pool, "CREATE TABLE t (n integer)", []).unwrap()
    (db, pool)
  end

  call Connection() :: SqliteConn do |(db, pool)|
    ((db, pool), db)
  end

  call Shared() :: PoolHandle do |(db, pool)|
    ((db, pool), pool)
  end
end

fn insert(db :: SqliteConn, n :: Int) = Sqlite.execute(db, "INSERT INTO t VALUES (${n})", [])
  .unwrap()

fn checkout(database :: Pid) = Pool.checkout(Database.shared(database)).unwrap()

fn fail_in_transaction(conn :: PgConn) -> () do
  Pg.begin(conn).unwrap()
  Pg.execute(conn, "INSERT INTO t VALUES (13)", []).unwrap()
  panic("broken handler")
end

@sharded service Ledger do
  fn init(_id :: Int) = 0

  call Add(database :: Pid, n :: Int) :: Int do |count|
    (count, insert(Database.connection(database), n))
  end

  call Fail(database :: Pid) :: () do |count|
    let db = Database.connection(database)
    Sqlite.begin(db).unwrap()
    insert(db, 13)
    (count, panic("broken handler"))
  end

  call FailWithCheckout(database :: Pid) :: () do |count|
    (count, fail_in_transaction(checkout(database)))
  end
end

@sharded service Borrower do
  fn init(_id :: Int) -> Option<PgConn> = None

  call Keep(database :: Pid) :: () do |_conn|
    (Some(checkout(database)), ())
  end

  call Fail() :: () do |conn|
    (conn, fail_in_transaction(conn.unwrap()))
  end

  call Rows() :: Int do |conn|
    (conn, Pg.query(conn.unwrap(), "SELECT n FROM t", []).unwrap().length())
  end
end

test("a panic rolls back the key's transaction, which its next handler must not join") do
  let database = Database.start()
  assert(Service.attempt(fn -> Ledger.fail(1, database) end).is_err())
  Ledger.add(1, database, 7)
  assert_eq(Sqlite.query(Database.connection(database), "SELECT n FROM t", []), Ok([%{"n" => "7"}]))
end

test("a panic returns the connection that the handler has checked out") do
  let database = Database.start()
  assert(Service.attempt(fn -> Ledger.fail_with_checkout(2, database) end).is_err())
  assert_eq(Pool.query(Database.shared(database), "SELECT n FROM t", []), Ok([]))
end

test("a panic rolls back the transaction of a connection that the state holds") do
  Borrower.keep(1, Database.start())
  assert(Service.attempt(fn -> Borrower.fail(1) end).is_err())
  assert_eq(Borrower.rows(1), 0)
end
