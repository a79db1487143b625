# The metrics and the log line of `bench tracing`. Prints each operation's name and its microseconds.

let sold = Metric.counter("sold_total", "Items sold.", ["item"])

let weight = Metric.histogram("weight_grams", "Weight.", ["item"], [1.0, 10.0, 100.0])

fn measure(name :: String, thousand_times) do
  let start = Timer.now_us()
  let _ = thousand_times()
  println("${name},${Int.to_float(Timer.now_us() - start) / 1000.0}")
end

fn main() do
  let labels = ["tea"]
  for _ in 0..Env.get_int("TURNS", 1) do
    measure("Metric.add", fn ->
      for _ in 0..1000 do
        Metric.add(sold, labels, 1.0)
      end
    end)
    measure("Metric.observe", fn ->
      for _ in 0..1000 do
        Metric.observe(weight, labels, 5.0)
      end
    end)
    measure("Log.info", fn ->
      for _ in 0..1000 do
        Log.info("sold tea")
      end
    end)
  end
  ()
end
