actor doomed() do
  panic("boom")
end

fn main() do
  println("before")
  spawn_link(doomed)
  Timer.sleep(60000)
end
