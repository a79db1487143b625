# A crash that propagates to main through a link terminates the program.
actor bomb() do
  panic("boom")
end

fn main() do
  link(spawn(bomb))
  receive do
    _ -> println("not reached")
  end
end
