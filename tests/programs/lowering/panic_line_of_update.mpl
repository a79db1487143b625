# An update that panics in a loop is reported at its own line.

fn marked(places, start) do
  places.reduce((start, 0), fn ((marks, count), place) ->
    (List.set(marks, place, "x"), count + 1)
  end)
end

fn main() do
  println("${marked([1, 0], ["a", "b"])}")
  let marks = [0, 2].reduce(["a", "b"], fn marks, place ->
    let mark = "${place}"
    List.set(marks, place, mark)
  end)
  println("${marks}")
end
