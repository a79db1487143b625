# A server whose start and slow request wait for stdin. `PUT /mode` makes its check hang.
service Mode do
  fn init() = "pass"

  call Get() :: String do |mode|
    (mode, mode)
  end

  call Set(next :: String) :: String do |_|
    (next, next)
  end
end

fn database(mode) -> Bool do
  if Mode.get(mode) == "hang" do
    Timer.sleep(3600000)
  end
  true
end

fn slow(_) do
  println("asked")
  let _ = IO.read_line()
  HTTP.response(200, "finished")
end

fn main() do
  let mode = Mode.start()
  Health.check("database", fn -> database(mode) end)
  let _ = IO.read_line()
  HTTP.router()
    |> HTTP.on_get("/slow", slow)
    |> HTTP.on_put("/mode", fn r -> HTTP.response(200, Mode.set(mode, Request.body(r))) end)
    |> HTTP.serve(0)
end
