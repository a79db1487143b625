# The attendance of a pupil.
pub struct Record do
  pupil :: String
  form :: String
  absent :: Int
  unexcused :: Int
  late :: Int
  spells :: Int
end

fn is_away(mark :: String) -> Bool = mark == "ill" or mark == "absent"

pub fn record(row :: List<String>) -> Record do
  let (pupil :: form :: marks) = row
  let away = marks.map(is_away)
  Record {
    pupil: pupil,
    form: form,
    absent: away.count(fn gone -> gone end),
    unexcused: marks.count(fn mark -> mark == "absent" end),
    late: marks.count(fn mark -> mark == "late" end),
    spells: away.dedup().count(fn gone -> gone end)
  }
end

# Many short absences weigh more than a long one.
pub fn score(r :: Record) -> Int = r.spells * r.spells * r.absent
