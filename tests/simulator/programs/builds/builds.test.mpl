import Scenario
import Shop
from Shop import Cart, Counter, Receipt, charge, refund

let offset = 10

@python("tax.rate") fn rate() -> Int

fn helper() = "${Shop.version()} ${offset}"

fn on_v1(function) do
  Sim.start("a", Sim.build("v1"))
  Sim.on("a", function).unwrap()
end

fn version() = Sim.on("a", Shop.version).unwrap()

test("passes: each build runs its own code") do
  let (old, new) = (Sim.build("v1"), Sim.build("."))
  Sim.run(1, fn ->
    Sim.start("a", old)
    Sim.start("b", new)
    Sim.start("c", Sim.build("./v1/", fn -> Sim.note("function", helper()) end))
    Timer.sleep(100)
    assert_eq(Sim.notes("main"), %{"a" => "v1 16 v1", "b" => "v2 19"})
    assert_eq(Sim.on("a", rate), Ok(16))
    assert_eq(Scenario.ask("a"), Ok("v1 from the scenario"))
    assert_eq(Sim.history("function"), [("c", "v1 10")])
    assert_eq([Sim.on("a", Shop.rate), Sim.on("b", Shop.rate), Ok(Shop.rate())], [
      Ok(16),
      Ok(19),
      Ok(19)
    ])
    assert_eq(Sim.on("a", fn -> (Shop.waits_in_v1(), Shop.waits_in_v2()) end), Ok((1, 1)))
    assert_eq(Sim.on("a", fn -> Counter.next(Counter.start(0)) end), Ok(1))
    assert_eq(
      Sim.on("a", fn ->
        if offset > 10 do
          Shop.added()
        else
          0
        end
      end),
      Ok(0)
    )
  end)
end

test("passes: values are converted between builds") do
  Test.stub(charge, fn cents -> "${helper()} ${cents}" end)
  Sim.run(1, fn ->
    assert_eq(on_v1(Shop.cart), Cart {
      total: 1,
      owner: "ada",
      coupon: "none"
    })
    let cart = Cart {
      total: 5,
      owner: "bob",
      coupon: "tea"
    }
    assert_eq(Sim.on("a", fn -> [Shop.add(cart)] end), Ok([%{cart | total: 6}]))
    assert_eq(
      Sim.on("a", fn ->
        Shop.add(Cart {
          total: 1,
          owner: "eve"
        }).total
      end),
      Ok(2)
    )
    assert_eq(Sim.on("a", fn -> (Shop.size(), Shop.size() == Large) end), Ok((Large, true)))
    assert_eq(Sim.on("a", fn -> charge(3) end), Ok("v1 10 3"))
  end)
end

test("passes: a deployment replaces the program") do
  Sim.run(1, fn ->
    let (old, new) = (Sim.build("v1"), Sim.build("."))
    Sim.start("a", %{"ROLE" => "primary"}, old)
    Sim.on("a", fn -> File.write("data", "saved") end).unwrap().unwrap()
    Sim.deploy("a", new)
    assert_eq(
      Sim.on("a", fn -> (File.read("data"), Env.get("ROLE", "")) end),
      Ok((Ok("saved"), "primary"))
    )
    Sim.restart("a")
    assert_eq(version(), "v2")
    Sim.crash("a")
    Sim.deploy("a", old)
    assert_eq(version(), "v1")
    Sim.pause("a")
    Sim.deploy("a", new)
    assert_eq(version(), "v2")
    Sim.pause("a")
    let deployment = Job.async(fn -> Sim.deploy("a", old) end)
    Timer.sleep(100)
    Sim.restart("a")
    Job.await(deployment).unwrap()
    Timer.sleep(61000)
    assert_eq(version(), "v1")
  end)
end

test("fails: panic") do
  Sim.run(1, fn -> on_v1(Shop.fail) end)
end

test("fails: missing function") do
  Sim.run(1, fn -> on_v1(fn -> Shop.added() end) end)
end

test("fails: changed function") do
  Sim.run(1, fn -> on_v1(Shop.price) end)
end

test("fails: changed handler") do
  Sim.run(1, fn -> on_v1(fn -> Counter.peek(Counter.start(0)) end) end)
end

test("fails: changed step") do
  Test.stub(refund, fn _ -> "fake" end)
  Sim.run(1, fn -> on_v1(Shop.settle) end)
end

test("fails: changed result") do
  Sim.run(1, fn -> on_v1(Shop.receipt) end)
end

test("fails: changed struct") do
  Sim.run(1, fn ->
    on_v1(fn ->
      Receipt { cents: 1.0 }
    end)
  end)
end

test("fails: missing field") do
  Sim.run(1, fn -> on_v1(fn -> Shop.cart().coupon end) end)
end

test("fails: updated struct") do
  Sim.run(1, fn ->
    on_v1(fn ->
      %{Shop.point() | x: 5}
    end)
  end)
end

test("fails: missing variant") do
  Sim.run(1, fn -> on_v1(fn -> Huge end) end)
end

test("fails: further variant") do
  Sim.run(1, fn -> on_v1(fn -> Shop.colour() == Red end) end)
end

test("fails: unknown result") do
  Sim.run(1, fn -> on_v1(Shop.colour) end)
end

test("fails: closure of the application") do
  Sim.run(1, fn -> on_v1(Shop.closure(1)) end)
end

test("fails: called build") do
  Sim.build("v1")()
end

test("fails: missing directory") do
  Sim.run(1, fn -> Sim.build("v0") end)
end

test("fails: library") do
  Sim.run(1, fn ->
    Sim.start("a", Sim.build(".library", fn -> Timer.sleep(1000) end))
    assert_eq(version(), "v3")
    Sim.deploy("a", Sim.build(".library"))
    Timer.sleep(1000)
  end)
end

test("fails: compile error") do
  Sim.run(1, fn -> Sim.build(".broken") end)
end

test("fails: missing Python module") do
  Sim.run(1, fn -> Sim.build(".incomplete") end)
end

test("fails: part of the project") do
  Sim.run(1, fn -> Sim.build("parts") end)
end
