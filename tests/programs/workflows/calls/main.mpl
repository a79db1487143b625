# The ways to name a workflow or a step.
import Billing
from Billing import charge
from Workflow import start

let banner = shout("ready")

@entity service Orders do
  fn init(_order :: String) = 0

  call Shipped() :: Int do |count|
    (count + 1, count + 1)
  end

  # The run's call of `Shipped` is not a call from this handler.
  cast Place() do |count|
    Workflow.start("placed", checkout, "other", 1)
    count
  end
end

@step(timeout: :infinity) @python("str.upper") fn shout(text :: String) -> String

fn approval() -> Signal<Bool> = Signal.of("approval")

@workflow fn checkout(order :: String, cents :: Int) -> String ! String do
  if cents > 50000 and Workflow.receive(approval(), 86400000) != Some(true) do
    return Err("not approved")
  end
  let receipt = charge(cents)?
  Ok("${receipt}, parcel ${Orders.shipped(order)}")
end

@workflow fn repeat(0, words :: List<String>) = words
fn repeat(n, words) = n - 1
  |> repeat(words.append(shout("go")))

@workflow fn count_down(n :: Int) do
  if n > 0 do
    count_down(n - 1)
  end
end

@workflow fn is_natural(n :: Int) -> Bool = n == 0 or n > 0 and is_natural(n - 1)

@workflow fn endless(n :: Int) do
  Workflow.sleep(1000)
  endless(n + 1)
end

fn describe(state) = case state do
  Blocked -> "blocked"
  Cancelled | Completed -> "finished"
  _ -> "unfinished"
end

fn show(run) = println("${Workflow.await(run, 60000)}")

fn main() do
  let run = Workflow.start("order-17", checkout, "order-17", 60000)
  println("${banner} ${run} ${approval()}")
  Workflow.signal(run, approval(), true, id: "first")
  show(run)
  show(
    "a"
      |> Workflow.start(repeat, 2, [])
  )
  show(21 |3> Workflow.start("b", Billing.double))
  show(Billing.double |2> start("c", 4))
  show(start("d", count_down, 2))
  show(start("e", is_natural, 2))
  let missing = Workflow.await(Workflow.handle("f", endless), 60000)
  println("${missing == Err(NotFound)} ${Err(Timeout) == missing}")
  case Workflow.status(run) do
    Ok(status) -> println("${describe(status.state)} ${Cancelled == status.state}")
    Err(error) -> println("${error}")
  end
  println("${[1, 2].map(charge)} ${Job.await(Job.async(fn -> shout("job") end))}")
end
