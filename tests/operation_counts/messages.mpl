# Service calls and HTTP requests. The node `caller` sends them, and `server` answers them.

@python("tests.operation_counts.probe.fix_creation", :here) fn fix_creation()
@python("tests.operation_counts.probe.isolate", :here) fn isolate()
@python("tests.operation_counts.probe.start", :here) fn start()
@python("tests.operation_counts.probe.stop", :here) fn stop(name :: String, operations :: Int)

fn repeat(count :: Int, operation :: Fun() -> Int) do
  if count > 0 do
    let _ = operation()
    repeat(count - 1, operation)
  end
end

service Counter do
  fn init() = 0

  call Add(n :: Int) :: Int do |count|
    (count + n, count + n)
  end
end

fn new_counter() = Counter.start()

fn isolate_node() = isolate()

fn start_node() = start()

fn stop_node(name :: String, operations :: Int) = stop(name, operations)

fn measure(name :: String, operation :: Fun() -> Int) do
  repeat(3, operation)
  start()
  repeat(100, operation)
  stop(name, 100)
end

# The counts include about one remote call for starting and stopping them.
fn measure_on(node :: String, name :: String, operation :: Fun() -> Int) do
  repeat(3, operation)
  Node.call(node, start_node).unwrap()
  repeat(50, operation)
  Node.call(node, stop_node, name, 50).unwrap()
end

fn serve(port :: Int) do
  HTTP.router()
    |> HTTP.on_get("/hello", fn _ -> HTTP.response(200, "hello") end)
    |> HTTP.serve(port)
end

fn main() do
  let server = "server@127.0.0.1:${Env.get("NODE_PORT", "")}"
  let port = Env.get("HTTP_PORT", "").to_int().unwrap()
  let cookie = "a cookie that only this test knows"
  fix_creation()
  if Env.args() == ["server"] do
    Node.start(server, cookie)
    println("ready")
    return serve(port)
  end
  Node.start("caller@127.0.0.1:0", cookie)
  Node.connect(server)
  let local = Counter.start()
  let remote = Node.call(server, new_counter).unwrap()
  let client = Http.client()
  let request = Http.build(:get, "http://127.0.0.1:${port}/hello")
  Node.call(server, isolate_node).unwrap()
  isolate()
  measure("remote call, caller", fn -> Counter.add(remote, 1) end)
  measure_on(server, "remote call, server", fn -> Counter.add(remote, 1) end)
  measure("local call", fn -> Counter.add(local, 1) end)
  measure_on(server, "HTTP request", fn -> Http.send_with(client, request).unwrap().status end)
end
