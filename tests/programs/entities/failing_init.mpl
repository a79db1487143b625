# A call is refused if `init` panics, because its handler has not run.

fn first_count(name :: String) = if name == "bad" do
  panic("no database")
else
  0
end

@entity service Account do
  fn init(name :: String) = first_count(name)

  call Share(parts :: Int) :: Int do |count|
    (count, 1 / parts)
  end
end

@sharded service Cart do
  fn init(name :: String) = first_count(name)

  call Share(parts :: Int) :: Int do |count|
    (count, 1 / parts)
  end
end

fn main() do
  for name in ["bad", "good"] do
    println("${Service.attempt(fn -> Account.share(name, 0) end)}")
    println("${Service.attempt(fn -> Cart.share(name, 0) end)}")
  end
end
