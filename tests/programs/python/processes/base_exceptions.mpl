# A Python exception that is not a subclass of `Exception` fails the call like any other.

@python("callers.give_up('late')", :here) fn give_up() -> Int ! String

@python("callers.give_up('odd')", :here) fn give_up_here() -> Int

@python("callers.give_up('far')") fn give_up_there() -> Int

fn main() do
  println("${give_up()}")
  println("${Job.await(Job.async(fn () -> give_up_here() end))}")
  println("${Job.await(Job.async(fn () -> give_up_there() end))}")
end
