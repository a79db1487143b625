# Send lines to a TCP server in the same program, and wait for each reply.
fn add_up(socket :: Pid<Frame>, total :: Int) do
  receive do
    Text(line) ->
      let total = total + line.to_int().unwrap_or(0)
      send(socket, Text("total ${total}"))
      add_up(socket, total)
    _ -> ()
  end
end

fn run(n :: Int) -> String ! String do
  let start = fn socket -> spawn(add_up, socket, 0) end
  let port = Tcp.serve(0, fn frame -> frame end, start, host: "127.0.0.1", lines: true)
  let socket = Tcp.connect("127.0.0.1", port, fn frame -> frame end, lines: true)?
  let replies = for i in 0..n do
    send(socket, Text("${i}"))
    receive do
      Text(reply) -> reply
    end
  end
  Ok(replies.last())
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()).unwrap())
  exit(0)
end
