# `Entity.database()` in each kind of process, with parameters of each type.

struct Sale do
  cents :: Int
  paid :: Bool
  at :: DateTime
end deriving(Row)

let db = Entity.database()

fn moment(ms :: Int) = DateTime.from_unix_ms(ms).unwrap()

fn total() = Pool.query(db, "SELECT sum(cents) AS n FROM sale", []).unwrap().head().get("n")

@entity service Till do
  fn init(_id :: Int) = 0

  call Add(cents :: Int) :: String do |old|
    (old + cents, total())
  end

  fn view(cents) -> Sale = Sale {
    cents,
    paid: cents > 5,
    at: moment(cents)
  }
end

@step fn count() -> String = total()

@workflow fn audit() -> String = count()

fn main() do
  Till.add(1, 5)
  println("handler: ${Till.add(2, 7)}")
  Pool.close(db)
  println("jobs: ${Job.map([1, 2], fn _ -> total() end)}")
  println("step: ${Workflow.await(Workflow.start("audit", audit), 600000)}")
  let router = HTTP.route(HTTP.router(), "/", fn _ -> HTTP.response(200, total()) end)
  println("HTTP: ${HTTP.dispatch(router, "GET", "/", "").body}")
  let query = Query.from("sale")
    |> Query.where(:paid, "1")
    |> Query.where(:at, Sql.from_datetime(moment(7)))
  println("${Repo.transaction(db, fn connection -> Repo.count(connection, query) end)}")
  println("${Repo.delete(db, "sale", "1")}")
end
