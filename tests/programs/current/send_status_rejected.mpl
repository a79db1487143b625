fn notify(pid :: Pid<Int>) = send(pid, 1)

fn main() do
  let me = self()
  let text :: String = send(me, 1)
  let status = send(me, 1)
  println(status)
  let wrapped :: Int = notify(me)
  let partial :: Int = if true do
    send(me, 1)
  end
  println("${text} ${wrapped} ${partial}")
end
