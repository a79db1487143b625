# Check JSON vaccination records against the schedule, and write reminders as JSON.
import Records
from Reminders import child_text, reminder

pub fn run(size :: Int) -> String do
  let children :: List<Child> = Json.decode("[${(0..size).map(child_text).join(",\n")}]").unwrap()
  Json.encode(children.filter_map(reminder))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
