# Neither an interface inside a dependency nor a module that nothing imports changes this program.
import Point
import Textkit

fn allowed(roles, role) = roles.contains(role)

actor idle() do
  ()
end

fn main() do
  spawn(idle)
  let roles = ["admin-readonly"]
  println(
    "${allowed(roles, "admin")} ${roles.contains("admin")} ${Textkit.mentions(roles, "admin")}"
  )
  println("${[Point { x: 1 }]}")
end
