# A service that repeatedly sends itself a message keeps the program alive until `exit`.
service Clock do
  fn init(ticks :: Int) do
    send(self(), :tick)
    ticks
  end

  receive do |left|
    :tick when left == 0 -> exit(0)
    :tick -> do
      println("${left}")
      Timer.send_after(self(), 1, :tick)
      left - 1
    end
  end
end

fn main() do
  Clock.start(3)
end
