import Kitchen

fn main() do
  for Kitchen.Cup { size } in Kitchen.cups() do
    println("${size}")
  end
end
