# A service started by a top-level `let` is running before `main` starts.
let first = 7

let cache = Cache.start(first)

service Cache do
  fn init(n :: Int) do
    n
  end

  call Get() do |n|
    (n, n)
  end
end

fn main() do
  println("${Cache.get(cache)}")
end
