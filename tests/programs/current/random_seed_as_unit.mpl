from Random import seed

fn reset(n :: Int) -> () do
  if n > 0 do
    Random.seed(n)
  else
    n
      |> seed()
  end
end

fn last(n) = Random.seed(n)

fn main() do
  let unit :: () = Random.seed(3)
  let drawn = Random.int(0..1000000000)
  println("${unit} ${reset(3)} ${drawn == Random.int(0..1000000000)} ${reset(0)} ${last(5)}")
  Random.seed(1)
end
