# Thousands of actors concurrently register a global name each, or spawn a linked remote actor each.
# Arguments: `names` or `links`, the name of the other node, and the number of actors.
# Without arguments, this program is the other node.
actor named(customer :: Pid, n :: Int) do
  send(customer, Global.register("name ${n}", Process.self()))
  receive do
    0 -> ()
  end
end

actor starter(customer :: Pid, node :: String) do
  send(customer, if Process.alive(Node.spawn_link(node, idle)) do
    0
  else
    1
  end)
  receive do
    0 -> ()
  end
end

actor idle() do
  receive do
    0 -> ()
  end
end

actor counter(left :: Int, refused :: Int) do
  if left == 0 do
    println("refused: ${refused}")
  else
    receive do
      0 -> counter(left - 1, refused)
      _ -> counter(left - 1, refused + 1)
    end
  end
end

fn begin(what :: String, node :: String, customer :: Pid, n :: Int) do
  if n > 0 do
    if what == "names" do
      spawn(named, customer, n)
    else
      spawn(starter, customer, node)
    end
    begin(what, node, customer, n - 1)
  else
    ()
  end
end

fn main() do
  Node.start("many@127.0.0.1:0", "many")
  case Env.args() do
    [what, node, n] -> run(what, node, String.to_int(n))
    _ -> println(Node.self())
  end
end

fn run(what :: String, node :: String, n) do
  println("connected: ${Node.connect(node)}")
  case n do
    Some(n) -> begin(what, node, spawn(counter, n, 0), n)
    None -> println("how many?")
  end
end
