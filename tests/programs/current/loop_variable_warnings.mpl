fn main() do
  let ages = %{"ada" => Some(36)}
  for {name, None} in ages do
    println(name)
  end
  for {n, n} in %{1 => 2} do
    println("${n}")
  end
  for {_, _} in ages do
    println("entry")
  end
  for (name, Some(age)) in ages do
    println("${name} ${age}")
  end
  for (first :: _) in [[1]] do
    println("${first}")
  end
end
