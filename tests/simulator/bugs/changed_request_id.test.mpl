# Bug: release 2 adds refunds, and prefixes the `id:` of every request with its kind. Release 1
# uses the client's idempotency key without a prefix. If one release handles a top-up and the other
# handles its retry, the wallet sees two different ids and credits the amount twice.
#
# Fault: during the rolling upgrade, a top-up commits but its client receives no success response,
# for example after a crash, a timeout or a lost message. The retry reaches the other release.
#
# Fix: keep the id of a top-up unchanged, and use a prefix only for the new kind of request.
#
# Both builds are in the folder `changed_request_id`. The switch `fixed` is in `wallets.mpl`.
#
# Symptom: the balance does not match the top-ups

import Harness

fn send_request(request) -> Int? do
  case request
    |> Http.timeout(3000)
    |> Http.send() do
    Ok(response) when response.status == 200 -> response.body.to_int()
    _ -> None
  end
end

fn top_up(number :: Int) do
  let request = Http.build(:post, "http://${Harness.any_machine()}:8080/wallets/ada/top-ups")
    |> Http.header("Idempotency-Key", "payment-${number}")
    |> Http.body("100")
  case send_request(request) do
    Some(cents) -> check(cents, number)
    None ->
      Timer.sleep(100)
      top_up(number)
  end
end

fn balance(machine :: String) -> Int do
  case send_request(Http.build(:get, "http://${machine}:8080/wallets/ada")) do
    Some(cents) -> cents
    None ->
      Timer.sleep(100)
      balance(machine)
  end
end

fn check(cents :: Int, top_ups :: Int) do
  if cents != top_ups * 100 do
    panic("the balance does not match the top-ups: ${cents} cents after ${top_ups} of 100 cents")
  end
end

fn roll_out() do
  for machine in Harness.machines() do
    Timer.sleep(5000)
    Sim.deploy(machine, Sim.build("."))
  end
end

test("each top-up counts once during a rolling upgrade") do
  Sim.run(fn ->
    Harness.start(Sim.build(".releases/v1"))
    for machine in Harness.machines() do
      check(balance(machine), 0)
    end
    let rollout = Job.async(roll_out)
    let count = Harness.during_chaos(20000, top_up)
    Job.await_timeout(rollout, 300000).unwrap()
    for machine in Harness.machines() do
      check(balance(machine), count)
    end
  end)
end
