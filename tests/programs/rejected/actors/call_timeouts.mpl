# A call timeout is a number of milliseconds or `:infinity`. A cast has no timeout.
service Store do
  call Size() :: Int do |n|
    (n, n)
  end
  cast Put() do |n|
    n
  end
end

fn main() do
  let s = Store.start()
  println("${Store.size(s, timeout: "5")}")
  println("${Store.size(s, timeout: :forever)}")
  println("${Store.size(s, limit: 5)}")
  Store.put(s, timeout: 5)
  println("${Store.size(s, timeout: 5, timeout: 6)}")
end
