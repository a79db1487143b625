# Bug: A server acknowledges an event, and writes it to the database in the background.
# Fault: A crash or a stop between the response and the write.
# Fix: Respond after the write.
# Symptom: all events

import Harness

let fixed = false

fn insert(db :: PoolHandle, id :: String) do
  while Pool.execute(db, "INSERT INTO events VALUES ($1) ON CONFLICT DO NOTHING", [id]).is_err() do
    Timer.sleep(200)
  end
end

actor write_behind(db :: PoolHandle, id :: String) do
  Timer.sleep(50)
  insert(db, id)
end

fn accept(db :: PoolHandle, request) do
  let id = Request.param(request, "id").unwrap()
  if fixed do
    insert(db, id)
  else
    spawn(write_behind, db, id)
    ()
  end
  HTTP.response(200, "saved")
end

fn run(url :: String) do
  let db = Pool.open(url, 1, 1, 5000).unwrap()
  HTTP.router()
    |> HTTP.on_post("/events/:id", fn request -> accept(db, request) end)
    |> HTTP.serve(8080)
end

fn post(id :: Int) do
  let result = Http.build(:post, "http://${Harness.any_machine()}:8080/events/${id}")
    |> Http.timeout(2000)
    |> Http.send()
  case result do
    Ok(response) when response.status == 200 -> ()
    _ -> do
      Timer.sleep(100)
      post(id)
    end
  end
end

test("each acknowledged event is stored") do
  Sim.run(fn ->
    let url = "sqlite:${Sim.shared("events.db")}"
    let db = Pool.open(url, 1, 1, 5000).unwrap()
    Pool.execute(db, "CREATE TABLE events (id TEXT PRIMARY KEY)", []).unwrap()
    Harness.start(fn -> run(url) end)
    let count = Harness.during_chaos(10000, post)
    Sim.eventually("all events", 20000, fn ->
      Pool.query(db, "SELECT id FROM events", []).unwrap().length() == count
    end)
  end)
end
