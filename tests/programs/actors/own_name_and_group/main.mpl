# A program's own definitions take priority over `Name`, `Group` and `NameError`.

import Name

struct Group do
  size :: Int
end

type Seat do
  Taken(String)
  Free
end

type NameError do
  Empty
end

fn size(group :: Group) = group.size

fn check() -> Int ! NameError = Err(Empty)

fn main() do
  let Undecided = 4
  println("${Name.of("ann")} ${size(Group { size: 2 })} ${Taken("ann")} ${check()} ${Undecided}")
end
