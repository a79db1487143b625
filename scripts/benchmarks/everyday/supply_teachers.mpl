# Assign free teachers to cover for absent colleagues, preferring the same subject.
struct Lesson do
  day :: Int
  period :: Int
  teacher :: Int
  form :: String
end

struct Rota do
  busy :: Set<(Int, Int, Int)>
  extra :: Map<(Int, Int), Int>
  covers :: List<(Lesson, Int)>
  cancelled :: List<Lesson>
end

let staff = 24

let subjects = ["maths", "English", "science", "history", "music"]

let most_in_a_week = 3

fn subject(teacher :: Int) -> String = subjects.get(teacher % 5)

fn lessons_on(day :: Int) -> List<Lesson> do
  (0..6).to_list().flat_map(fn period ->
    for teacher in 0..staff when (teacher * 5 + day % 5 * 3 + period * period + teacher / 7) % 9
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

fn absences(days :: Int) -> Set<(Int, Int)> do
  let spells = for day in 0..days do
    (0..1 + day % 4).map(fn k -> ((day * day * 7 + day * 5 + 3) % 101 % staff, day + k) end)
  end
  Set.from_list(spells.flatten())
end

fn cover(rota :: Rota, lesson :: Lesson, absent :: Set<(Int, Int)>) -> Rota do
  let week = lesson.day / 5
  let load = fn teacher -> rota.extra.get_or((teacher, week), 0) end
  let free = (0..staff).filter(fn teacher ->
    not rota.busy.contains((teacher, lesson.day, lesson.period))
      and not absent.contains((teacher, lesson.day))
      and load(teacher) < most_in_a_week
  end)
  let distance = fn teacher ->
    if subject(teacher) == subject(lesson.teacher) do
      0
    else
      1
    end
  end
  case free.min_by(fn teacher -> (distance(teacher), load(teacher)) end) do
    None -> %{rota | cancelled: rota.cancelled.append(lesson)}
    Some(teacher) -> %{rota |
      busy: rota.busy.add((teacher, lesson.day, lesson.period)),
      extra: rota.extra.put((teacher, week), load(teacher) + 1),
      covers: rota.covers.append((lesson, teacher))
    }
  end
end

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
