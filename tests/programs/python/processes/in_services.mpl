# A service whose state holds a Python object creates it in its own process, so the handlers use the
# object on the thread that created it.

@python("sqlite3.Connection") type Db

@python("sqlite3.connect(path)") fn connect(path :: String) -> Db

@python("db.execute(sql, values).fetchall()")
fn rows(db :: Db, sql :: String, values :: List<Int>) -> List<(Int, Int)>

struct Shelf do
  db :: Db
  added :: Int
end

service Store do
  fn init(path :: String) -> Shelf do
    let db = connect(path)
    let _ = rows(db, "create table teas (price, sold)", [])
    Shelf {
      db: db,
      added: 0
    }
  end

  call Add(price :: Int) :: Int do |shelf|
    let _ = rows(shelf.db, "insert into teas values (?, 0)", [price])
    let shelf = %{shelf | added: shelf.added + 1}
    (shelf, shelf.added)
  end

  call All() :: List<(Int, Int)> do |shelf|
    (shelf, rows(shelf.db, "select * from teas order by price", []))
  end
end

fn main() do
  let shop = Store.start(":memory:")
  let others = Store.start(":memory:")
  Store.add(shop, 7)
  println("${Store.add(shop, 5)}")
  println("${Store.all(shop)} ${Store.all(others)}")
  Store.start("/no/such/directory/teas")
end
