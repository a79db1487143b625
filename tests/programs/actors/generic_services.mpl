# Two instances of one service, with the same name text but different types.
service Store<K, V> where K: Ord do
  fn init() -> Map<K, V> = %{}

  call Find(key :: K) :: V? do |values|
    (values, values.find(key))
  end

  call Keys() :: List<K> do |values|
    (values, values.keys().sort())
  end

  cast Keep(key, value) do |values|
    values.put(key, value)
  end
end

struct Stores do
  users :: Pid<Store<Int, String>>
  prices :: Pid<Store<String, Float>>
end

fn named<K, V>() -> Name<Store<K, V>> = Name.of("store")

actor report<K, V>(store :: Pid<Store<K, V>>, to :: Pid) where K: Ord do
  send(to, "${Store.keys(store)}")
end

fn main() do
  let stores = Stores {
    users: Store.start(),
    prices: Store.start()
  }
  Store.keep(stores.users, 7, "Ada")
  Store.keep(stores.users, 3, "Bob")
  Store.keep(stores.prices, "tea", 2.5)
  println("${Name.register(named(), stores.users)}")
  println("${Name.register(Name.of("store"), stores.prices)}")
  let users :: Name<Store<Int, String>> = named()
  let prices :: Name<Store<String, Float>> = named()
  println("${Name.whereis(users).map(fn store -> Store.find(store, 7) end)}")
  println("${Name.whereis(prices).map(fn store -> Store.find(store, "tea") end)}")
  spawn(report, stores.users, self())
  receive do
    keys -> println(keys)
  end
end
