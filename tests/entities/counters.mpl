# The server of the rolling updates. Each POST request adds 1 to a counter.

@entity service Counter do
  fn init(_key :: String) -> Int = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end

  call Get() :: Int do |count|
    (count, count)
  end
end

pub fn add(request :: Request) -> Response do
  HTTP.response(200, "${Counter.add(Request.body(request))}")
end

fn count(request) = HTTP.response(200, "${Counter.get(Request.body(request))}")

fn main() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.on_post("/add", add)
    |> HTTP.on_post("/clustered", HTTP.clustered(1, add))
    |> HTTP.on_post("/count", count)
    |> HTTP.serve(0, "127.0.0.1")
end
