# Bug: a booking saga registers the compensation of its reservation only after the step has
# succeeded. If the hotel reserves the room but the step sees a network error, the booking fails
# and the room stays reserved.
#
# Fault: the hotel's response is lost or arrives after the timeout.
#
# Fix: register the compensation before the step. The hotel accepts the cancellation of an unknown
# reference, and rejects a later reservation with that reference.
#
# Symptom: a failed booking still has a room

import Harness

let fixed = false

fn post(path :: String) do
  Http.build(:post, "https://api.hotel.example${path}")
    |> Http.timeout(3000)
    |> Http.send()
end

# The guest is waiting, so an unreachable hotel fails the booking at once.
@step fn reserve_room(reference :: String) -> () ! String do
  case post("/reserve/${reference}") do
    Ok(response) when response.status == 200 -> Ok(())
    Ok(_) -> Err("the hotel rejected the reservation")
    Err(_) -> Err("the hotel is unavailable")
  end
end

@step(retries: 20) fn cancel_room(reference :: String) -> () do
  case post("/cancel/${reference}") do
    Ok(response) when response.status == 200 -> ()
    Ok(response) -> Workflow.retry("status ${response.status}")
    Err(reason) -> Workflow.retry(reason)
  end
end

@step fn verify_card(guest :: Int) -> () ! String do
  if guest % 5 == 0 do
    Err("the card was declined")
  else
    Ok(())
  end
end

@workflow fn book(guest :: Int) -> () ! String do
  let reference = Workflow.id()
  if fixed do
    Workflow.on_failure(fn -> cancel_room(reference) end)
    reserve_room(reference)?
  else
    reserve_room(reference)?
    Workflow.on_failure(fn -> cancel_room(reference) end)
  end
  verify_card(guest)
end

service Rooms do
  fn init() -> Map<String, String> = %{}

  call Reserve(reference :: String) :: Bool do |rooms|
    let status = rooms.get_or(reference, "reserved")
    (rooms.put(reference, status), status == "reserved")
  end

  call Cancel(reference :: String) :: Bool do |rooms|
    (rooms.put(reference, "cancelled"), true)
  end

  call Status(reference :: String) :: String do |rooms|
    (rooms, rooms.get_or(reference, "unknown"))
  end
end

fn reference_of(request) = Request.param(request, "reference").unwrap()

fn respond(accepted :: Bool) do
  Timer.sleep(Random.int(20..200))
  HTTP.response(
    if accepted do
      200
    else
      409
    end,
    ""
  )
end

fn hotel() do
  let rooms = Rooms.start()
  HTTP.router()
    |> HTTP.on_post("/reserve/:reference", fn request ->
      respond(Rooms.reserve(rooms, reference_of(request)))
    end)
    |> HTTP.on_post("/cancel/:reference", fn request ->
      respond(Rooms.cancel(rooms, reference_of(request)))
    end)
    |> HTTP.on_get("/status/:reference", fn request ->
      HTTP.response(200, Rooms.status(rooms, reference_of(request)))
    end)
    |> HTTP.serve(8080)
end

fn room_status(guest :: Int) -> String do
  case HTTP.get("https://api.hotel.example/status/booking-${guest}") do
    Ok(status) -> status
    Err(_) ->
      Timer.sleep(100)
      room_status(guest)
  end
end

fn start_booking(guest :: Int) do
  Harness.retry(fn -> Workflow.start("booking-${guest}", book, guest) end)
  ()
end

# Wait for a run. Skip ahead after each timeout, because a retry can have a long delay.
fn outcome(guest :: Int, attempts :: Int) do
  let run = Workflow.handle("booking-${guest}", book)
  case Harness.retry(fn -> Workflow.await(run, 10000) end) do
    Err(Timeout) when attempts > 1 ->
      Entity.advance(3600000)
      outcome(guest, attempts - 1)
    result -> result
  end
end

fn check(guest :: Int) do
  case outcome(guest, 12) do
    Ok(Ok(_)) -> assert_eq(room_status(guest), "reserved")
    Ok(Err(_)) -> if room_status(guest) == "reserved" do
      panic("a failed booking still has a room: booking-${guest}")
    end
    # Repeated crashes block a run, which then waits for an operator.
    Err(Blocked(_)) -> ()
    Err(error) -> panic("booking-${guest} did not finish: ${error}")
  end
end

test("a room is reserved only for a confirmed booking") do
  Sim.run(fn ->
    Sim.external("api.hotel.example", hotel)
    Harness.start(Harness.serve)
    start_booking(0)
    let count = Harness.during_chaos(15000, start_booking)
    for guest in 0..(count + 1) do
      check(guest)
    end
    assert((0..(count + 1)).to_list().any(fn guest -> outcome(guest, 1).is_ok() end))
  end)
end
