# Schedule exams by greedy graph colouring so that no student has two at the same time.
type Clashes = Map<String, Set<String>>

fn enrolments(size :: Int) -> List<List<String>> do
  let courses = size / 4 + 5
  for student in 0..size do
    let taken = for k in 0..3 + student % 3 do
      "C${(student * 7 + k * k * (student % 11 + 1)) % courses}"
    end
    taken.uniq()
  end
end

fn add_student(clashes :: Clashes, courses :: List<String>) -> Clashes do
  courses.reduce(clashes, fn found, course ->
    let others = Set.from_list(courses).remove(course)
    found.update(course, others, fn known -> known.union(others) end)
  end)
end

fn first_free(taken :: Set<Int>, slot :: Int) -> Int do
  if taken.contains(slot) do
    first_free(taken, slot + 1)
  else
    slot
  end
end

fn schedule(clashes :: Clashes) -> Map<String, Int> do
  # Exams with the most conflicts are the hardest to schedule, so they are assigned first.
  clashes.keys()
    |> List.sort_by(fn course -> (-clashes.get(course).size(), course) end)
    |> List.reduce(%{}, fn slots, course ->
      let taken = clashes.get(course).to_list().filter_map(fn other -> slots.find(other) end)
      slots.put(course, first_free(Set.from_list(taken), 1))
    end)
end

fn has_exams_in_a_row(courses :: List<String>, slots :: Map<String, Int>) -> Bool do
  let times = courses.map(fn course -> slots.get(course) end).sort()
  times.zip(times.tail()).any(fn ((earlier, later)) -> later == earlier + 1 end)
end

pub fn run(size :: Int) -> String do
  let students = enrolments(size)
  let slots = students.reduce(%{}, add_student)
    |> schedule
  let hurried = students.count(fn courses -> has_exams_in_a_row(courses, slots) end)
  let loads = for (slot, exams) in slots.values().frequencies().to_list().sort() do
    "slot ${slot}: ${exams}"
  end
  "${loads.join(", ")}; ${hurried} students without a break"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
