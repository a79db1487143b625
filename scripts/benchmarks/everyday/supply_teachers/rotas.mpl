# The choice of a teacher to cover a lesson.
from School import staff, subject

pub struct Rota do
  busy :: Set<(Int, Int, Int)>
  extra :: Map<(Int, Int), Int>
  covers :: List<(Lesson, Int)>
  cancelled :: List<Lesson>
end

let most_in_a_week = 3

pub fn cover(rota :: Rota, lesson :: Lesson, absent :: Set<(Int, Int)>) -> Rota do
  let week = lesson.day / 5
  let load = fn teacher -> rota.extra.get_or((teacher, week), 0) end
  let free = (0..staff()).filter(fn teacher ->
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
