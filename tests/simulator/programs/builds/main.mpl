import Shop

let greeting = println("evaluated")

fn main() do
  Sim.note("main", "${Shop.version()} ${Shop.rate()}")
  Timer.sleep(600000)
end
