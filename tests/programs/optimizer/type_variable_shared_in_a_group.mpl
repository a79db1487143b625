# Each function is called directly with Ints only. Its group also has an entry for Floats.
fn show_mean(total, count, in_actor :: Bool) do
  println("${total / count}")
  if in_actor do
    spawn(averager, total, count)
  end
end

actor averager(total, count) do
  show_mean(total, count, false)
end

fn show_ratio(part, whole, again :: Bool) do
  println("${part / whole}")
  if again do
    ratio_once(part, whole)
  end
end

let ratio_once = fn part, whole -> show_ratio(part, whole, false) end

fn main() do
  show_ratio(9, 4, false)
  ratio_once(9.0, 4.0)
  show_mean(5, 2, false)
  spawn(averager, 5.0, 2.0)
end
