# The schedule, and reminders of the doses that are due.
import Records

pub struct Due do
  vaccine :: String
  dose :: Int
  overdue :: Int
end deriving(Json)

pub struct Reminder do
  child :: String
  by :: String
  due :: List<Due>
end deriving(Json)

let schedule = [
  ("polio", [2, 4, 11]),
  ("measles", [11, 15]),
  ("rotavirus", [2, 3]),
  ("meningitis", [12])
]

pub fn child_text(n :: Int) -> String do
  let months = 2 + n * 7 % 30
  let doses = schedule.flat_map(fn ((vaccine, ages)) ->
    for age in ages when age + n % 3 <= months and (n + age * vaccine.length()) % 13 != 0 do
      "{\"vaccine\": \"${vaccine}\", \"month\": ${age + n % 3}}"
    end
  end)
  let phone = if n % 4 == 0 do
    "null"
  else
    "\"555-${1000 + n}\""
  end
  let declined = if n % 9 == 0 do
    "\"rotavirus\""
  else
    ""
  end
  let person = "\"name\": \"child ${n}\", \"months\": ${months}, \"phone\": ${phone}"
  "{${person}, \"declined\": [${declined}], \"doses\": [${doses.join(", ")}]}"
end

fn next_due(child :: Child, vaccine :: String, ages :: List<Int>) -> Due? do
  let given = for dose in child.doses when dose.vaccine == vaccine do
    dose.month
  end
  let age = ages.at(given.length())?
  let earliest = Math.max(age, given.max().unwrap_or(0) + 1)
  if earliest > child.months or child.declined.contains(vaccine) do
    None
  else
    Some(Due {
      vaccine: vaccine,
      dose: given.length() + 1,
      overdue: child.months - earliest
    })
  end
end

pub fn reminder(child :: Child) -> Reminder? do
  case schedule.filter_map(fn ((vaccine, ages)) -> next_due(child, vaccine, ages) end) do
    [] -> None
    due -> Some(Reminder {
      child: child.name,
      by: child.phone.unwrap_or("letter"),
      due: due.sort_by(fn d -> -d.overdue end)
    })
  end
end
