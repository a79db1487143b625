# The compiler cannot detect that `held` is called before `late` is initialized.
let held = [fn -> late end]

let early = List.head(held)()

let late = 5

fn main() do
  println("${early}")
end
