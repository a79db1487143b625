fn show(action :: Fun(Int) -> ()) = action(1)

fn all(actions :: List<Fun(Int) -> ()>) = actions.length()

fn main() do
  show(String.length)
  show(fn a, b -> a + b end)
  let _ = all([fn n -> n end])
  let _action :: Fun(Int) -> () = fn n -> n end
end
