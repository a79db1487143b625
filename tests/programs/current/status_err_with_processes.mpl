fn main() -> Result<(), String> do
  println(Job.await(Job.async(fn -> "before" end))?)
  Err("no")?
end
