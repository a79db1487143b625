import Shop

fn describe_build() = "${Shop.version()} from the scenario"

pub fn ask(machine :: String) = Sim.on(machine, fn -> describe_build() end)
