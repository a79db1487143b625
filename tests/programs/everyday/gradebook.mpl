# Pivot a table of marks to one row per pupil, ranked within each class.
struct Mark do
  group :: String
  pupil :: String
  subject :: String
  points :: Int
end

fn table(size :: Int) -> String do
  let subjects = ["maths", "art", "history", "biology", "french"]
  let lines = for n in 0..size do
    let pupil = n / 9
    let points = if n % 14 == 3 do
      "absent"
    else
      "${n * 7919 % 61 + 40}"
    end
    "7-${pupil % 4},\"Pupil, No. ${pupil}\",${subjects.get(n * n / 2 % 5)},${points}"
  end
  "group,pupil,subject,points\n" <> lines.join("\n")
end

fn mark(row :: Map<String, String>) -> Mark? do
  Some(Mark {
    group: row.get("group"),
    pupil: row.get("pupil"),
    subject: row.get("subject"),
    points: row.get("points").to_int()?
  })
end

fn mean(marks :: List<Mark>) -> Int = marks.map(fn one -> one.points end).sum() / marks.length()

fn cells(marks :: List<Mark>, subjects :: List<String>) -> List<String> do
  let by_subject = marks.group_by(fn one -> one.subject end)
  for subject in subjects do
    case by_subject.find(subject) do
      Some(found) -> "${mean(found)}"
      None -> "-"
    end
  end
end

pub fn run(size :: Int) -> String do
  let marks = Csv.rows(table(size)).unwrap().filter_map(mark)
  let subjects = marks.map(fn one -> one.subject end).uniq().sort()
  let rows = marks
    |> List.group_by(fn one -> (one.group, one.pupil) end)
    |> Map.to_list
    |> List.sort_by(fn (((group, pupil), own)) -> (group, -mean(own), pupil) end)
    |> List.map(fn (((group, pupil), own)) -> [group, pupil] ++ cells(own, subjects) end)
  Csv.encode((["group", "pupil"] ++ subjects) :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
