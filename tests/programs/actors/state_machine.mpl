# A state machine of actors that tail-call each other retains its pid, mailbox and links.
actor off(pressed :: Int, home) do
  receive do
    "press" -> on(pressed + 1, home)
    "stop" -> send(home, "off after ${pressed}")
    "fail" -> send(home, "${1 / (pressed - pressed)}")
  end

  terminate do
    println("clean-up of off: ${pressed}")
  end
end

actor on(pressed :: Int, home) do
  receive do
    "press" -> pressed + 1
      |> off(home)
    "blink" -> blinking(3, pressed, home)
    "stop" -> send(home, "on after ${pressed}")
  end
end

actor blinking(times :: Int, pressed :: Int, home) do
  if times == 0 do
    on(pressed, home)
  else
    blinking(times - 1, pressed, home)
  end

  terminate do
    println("clean-up of blinking")
  end
end

fn main() do
  let run = fn presses, last do
    let pid = spawn(off, 0, self())
    Process.monitor(pid)
    for _ in 0..presses do
      send(pid, "press")
    end
    for text in last do
      send(pid, text)
    end
    receive do
      (:down, _, _, reason) -> println("ends: ${reason}")
    end
    receive do
      text -> println(text)
      after 0 -> println("nothing")
    end
  end
  run(200000, ["stop"])
  run(3, ["blink", "stop"])
  run(2, ["fail"])
end
