let prices = %{"tea" => 3}

println("before")
println("${prices["coffe"]}")
