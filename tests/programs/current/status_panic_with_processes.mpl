fn main() do
  println(Job.await(Job.async(fn -> "before" end)).unwrap())
  panic("boom")
end
