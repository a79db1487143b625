# A timeout that never expires during the test.
pub fn long() = 3600000

service Tally do
  fn init() = 0

  cast Add() do |count|
    count + 1
  end

  call Take() :: Bool do |count|
    (Math.max(count - 1, 0), count > 0)
  end
end

pub fn until(condition :: Fun() -> Bool) -> Bool do
  while not condition() do
    Timer.sleep(1)
  end
  true
end

# Tell the running case, from any node, that its payload has arrived.
pub fn confirm() = Tally.add(Global.whereis("tally"))

pub fn confirmed() = until(fn -> Tally.take(Global.whereis("tally")) end)

pub fn exited(pid :: Pid) = until(fn -> not Process.alive(pid) end)

pub fn echo(text :: String) = text

pub fn crash(_text :: String) -> String = panic("planned")

pub fn hang(text :: String) -> String do
  confirm()
  Timer.sleep(long())
  text
end

# Return only after the case has called `release`, which it does after its timeout.
pub fn late(text :: String) -> String do
  until(fn -> Tally.take(Global.whereis("gate")) end)
  confirm()
  text
end

pub fn release() -> Bool do
  Tally.add(Global.whereis("gate"))
  confirmed()
end

actor sink(_document :: String) do
  receive do
    text -> if String.length(text) > 0 do
      confirm()
    end
  end
  sink("")
end

pub fn delivered(pid :: Pid<String>, text :: String) -> Bool do
  send(pid, text)
  confirmed()
end

service Echo do
  fn init(text :: String) = text.length()

  call Inline(text :: String) :: String do |size|
    (size, text)
  end

  call Sleep(text :: String) :: String do |size|
    Timer.sleep(1)
    (size, text)
  end

  call Late(text :: String) :: String do |size|
    (size, late(text))
  end

  call Crash(text :: String) :: String do |size|
    (size, crash(text))
  end

  cast Note(text :: String) do |_|
    confirm()
    text.length()
  end

  receive do |_|
    text ->
      confirm()
      String.length(text)
  end
end
