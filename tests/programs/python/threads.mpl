# Each process always uses the same thread. Callbacks from Python code run in the process.

@python("sqlite3.Connection") type Db
@python("sqlite3.connect") fn connect(path :: String) -> Db
@python("db.execute(sql).fetchall()") fn rows(db :: Db, sql :: String) -> List<(Int, String)>
@python("list(map(f, range(n)))") fn apply(f :: Fun(Int) -> String, n :: Int) -> List<String>
@python("itertools.count") fn count(start :: Int) -> Iter<Int>
@python("threading.get_ident") fn thread() -> Int
@python("threading.get_ident", :here) fn here() -> Int

actor store(to :: Pid<String>, name :: String) do
  let db = connect(":memory:")
  rows(db, "create table t (n integer, s text)")
  rows(db, "insert into t values (1, '${name}'), (2, 'two')")
  send(to, "${rows(db, "select * from t order by n")}")
end

fn main() do
  spawn(store, self(), "first")
  receive do
    text -> println(text)
  end
  spawn(store, self(), "second")
  receive do
    text -> println(text)
  end
  let me = self()
  println("${apply(fn n -> "${n} ${self() == me}" end, 4)}")
  println("${thread() == here()}")
  println("${count(5) |> Iter.take(300) |> Iter.sum()}")
end
