let prices = %{"tea" => 3}

let _ = println("before")

let price = prices["coffe"]

fn main() = println("${price}")
