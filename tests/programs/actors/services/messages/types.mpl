# A service pid is typed by its messages, like an actor pid. A service that matches only exit
# notifications accepts any type. An untyped pid accepts messages that match no arm.
fn more(n) = n + 1

service Ends do
  fn init(n) do
    Process.monitor(spawn(fn -> () end))
    n
  end

  call Count() do |n|
    (n, n)
  end

  receive do |n|
    (:down, _, _, "normal") -> more(n)
  end
end

service Echo do
  call Last() :: String do |n|
    (n, "${n} messages")
  end

  receive do |n|
    (customer, text) -> do
      let answer = fn word -> send(customer, "${word} ${text}, number ${n}") end
      answer("hello")
      n + 1
    end
  end
end

service Any do
  fn init() = "nothing"
  call Last() do |s|
    (s, s)
  end

  receive do
    message -> json { got: message }
  end
end

service Deaf do
  call Get() do |n|
    (n, n)
  end

  receive do
  end
end

fn later(service_ :: Pid<Int>) do
  send(service_, 5)
end

fn count(ends) do
  let n = Ends.count(ends)
  if n > 10 do
    n
  else
    count(ends)
  end
end

fn main() do
  let all = List.map([10, 10], Ends.start)
  println("${List.map(all, count)}")
  let ends = Ends.start(10)
  send(ends, 1)
  send(ends, "text")
  println("${count(ends)}")

  let echo = Echo.start()
  send(echo, (self(), "you"))
  receive do
    text -> println(text)
  end
  let untyped :: Pid = echo
  send(untyped, 5)
  send(untyped, (1, 2, 3))
  println(Echo.last(echo))

  let any = Any.start()
  later(any)
  println(Any.last(any))
  let deaf = Deaf.start()
  send(deaf, 1)
  println("${Deaf.get(deaf)}")
end
