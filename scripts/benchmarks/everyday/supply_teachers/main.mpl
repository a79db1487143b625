# Assign free teachers to cover for absent colleagues, preferring the same subject.
from Rotas import cover
from School import absences, lessons_on, subject

pub fn run(size :: Int) -> String do
  let lessons = (0..size).map(lessons_on).flatten()
  let absent = absences(size)
  let busy = Set.from_list(lessons.map(fn l -> (l.teacher, l.day, l.period) end))
  let start = Rota {
    busy: busy,
    extra: %{},
    covers: [],
    cancelled: []
  }
  let rota = lessons
    |> List.filter(fn l -> absent.contains((l.teacher, l.day)) end)
    |> List.reduce(start, fn (rota, lesson) -> cover(rota, lesson, absent) end)
  let expert = rota.covers.count(fn ((lesson, teacher)) ->
    subject(teacher) == subject(lesson.teacher)
  end)
  let lost = rota.cancelled.map(fn l -> (l.form, subject(l.teacher)) end).frequencies()
  let lines = for ((form, name), count) in lost.to_list().sort() do
    "${form} loses ${count} of ${name}"
  end
  ("${rota.covers.length()} lessons covered, ${expert} in the same subject" :: lines).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
