# Constructs that are not allowed in a `@python` declaration.

@python("lambda x: x") fn has_a_body() -> Int
@python("1 +") fn has_an_end() -> Int
@python("f", :fast) fn is_fast() -> Int
@python("csv.reader(csv)") fn names_itself(csv :: String) -> Int
@python("f", :here, :trio) fn is_everywhere()
@python("f", :with, :trio) fn waits<T>(body :: Fun(Int) -> T) -> T
@python("open", :with) fn has_no_body(path :: String) -> Int
@python("1 + 1") type Sum
@python("f", :here) type Here

@python("f") fn untyped(x) -> Int
@python("f") fn of_nothing<T>() -> T
@python("f") fn gives_a_function() -> Fun(Int) -> Int
@python("f", :trio) fn calls_back(f :: Fun(Int) -> Int)
@python("f") fn two_meanings() -> Option<Option<Int>>
@python("f") fn of_unit() -> Option<()>
@python("f") fn takes_a_queue(q :: Queue<Int>)
@python("f") fn gives_a_range() -> Range
@python("f") fn fails_with_a_number() -> Int!Int

fn main() do
  println("never")
end
