# Messages, calls and replies from one process to another arrive in the order they were sent.
# Without arguments, this program hosts the store.
service Store do
  fn init() -> String do
    ""
  end

  call Size() :: Int do |text|
    (text, String.length(text))
  end

  cast Put(text :: String) do |_|
    text
  end
end

pub fn size_after(text :: String, client :: Pid<String>) -> Int do
  send(client, text)
  String.length(text)
end

fn text(size :: Int) -> String do
  if size == 1 do
    "x"
  else
    let half = text(size / 2)
    half <> half <> (if size % 2 == 1 do
      "x"
    else
      ""
    end)
  end
end

fn rounds(store :: Pid<()>, left :: Int, wrong :: Int) -> Int do
  if left == 0 do
    wrong
  else
    let size = 200000 + left
    Store.put(store, text(size))
    let found = Store.size(store)
    rounds(store, left - 1, if found == size do
      wrong
    else
      wrong + 1
    end)
  end
end

actor client(other :: String) do
  Node.start("client@127.0.0.1:0", "orders")
  Node.connect(other)
  println("calls that overtook: ${rounds(Global.whereis("store"), 50, 0)}")
  answers(other, 50, 0)
end

actor answers(other :: String, left :: Int, wrong :: Int) do
  if left == 0 do
    println("answers that overtook: ${wrong}")
    Node.stop()
  else
    let _ = Node.call(other, size_after, text(200000), self())
    receive do
      _ -> answers(other, left - 1, wrong)
      after 0 -> answers(other, left - 1, wrong + 1)
    end
  end
end

fn main() do
  case Env.args() do
    [] -> do
      Node.start("server@127.0.0.1:0", "orders")
      Global.register("store", Store.start())
      println(Node.self())
    end
    other :: _ -> println("${spawn(client, other)}")
  end
end
