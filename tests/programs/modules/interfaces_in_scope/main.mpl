# An interface inside a dependency does not change this program.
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
end
