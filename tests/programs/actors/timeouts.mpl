actor patient(label :: String, boss :: Pid, ms :: Int) do
  let answer = receive do
    text -> text
    after ms -> "nothing"
  end
  send(boss, "${label}: ${answer}")
end

fn main() do
  spawn(patient, "first", self(), 20)
  receive do
    text -> println(text)
  end
  let second = spawn(patient, "second", self(), 3_600_000)
  send(second, "something")
  receive do
    text -> println(text)
  end
  receive do
    text -> println(text)
    after 0 -> println("empty mailbox")
  end
end
