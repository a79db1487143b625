# A key holds `Timer.apply_after` and a `send` with a status, so a panic undoes both.

@sharded service Bell do
  fn init(_key :: String) -> Int = 0

  call Ring(to :: Pid<String>, text :: String, fails :: Bool) :: Int do |n|
    Timer.apply_after(0, fn -> send(to, "timer ${text}") end)
    let status = send(to, "message ${text}")
    if fails do
      panic("cracked")
    end
    (n + 1, status)
  end
end

fn main() do
  let me = self()
  println("${Service.attempt(fn -> Bell.ring("a", me, "undone", true) end).is_err()}")
  println("${Bell.ring("a", me, "kept", false)}")
  for _ in 0..2 do
    receive do
      text -> println(text)
    end
  end
end
