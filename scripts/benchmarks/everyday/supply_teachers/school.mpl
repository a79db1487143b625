# The staff and the timetable.
pub struct Lesson do
  day :: Int
  period :: Int
  teacher :: Int
  form :: String
end

pub fn staff() = 24

let subjects = ["maths", "English", "science", "history", "music"]

pub fn subject(teacher :: Int) -> String = subjects.get(teacher % 5)

pub fn lessons_on(day :: Int) -> List<Lesson> do
  (0..6).to_list().flat_map(fn period ->
    for teacher in 0..staff() when (teacher * 5 + day % 5 * 3 + period * period + teacher / 7) % 9
        < 7 do
      Lesson {
        day: day,
        period: period,
        teacher: teacher,
        form: "year ${5 + (teacher + period) % 6}"
      }
    end
  end)
end

pub fn absences(days :: Int) -> Set<(Int, Int)> do
  let spells = for day in 0..days do
    (0..1 + day % 4).map(fn k -> ((day * day * 7 + day * 5 + 3) % 101 % staff(), day + k) end)
  end
  Set.from_list(spells.flatten())
end
