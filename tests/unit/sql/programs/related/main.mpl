from People import Person
from Writing import Story

fn main() do
  let pool = Pool.open(Env.args().last(), 1, 1, 5000)?
  for statement in [
    "CREATE TABLE people (handle TEXT PRIMARY KEY)",
    "CREATE TABLE stories (slug TEXT PRIMARY KEY, person_id TEXT)",
    "CREATE TABLE margin_notes (id INTEGER, story_id TEXT, person_id TEXT)",
    "CREATE TABLE storys (id TEXT, person_id TEXT)",
    "INSERT INTO people VALUES ('p1'), ('p2')",
    "INSERT INTO stories VALUES ('tea', 'p1')",
    "INSERT INTO margin_notes VALUES (7, 'tea', 'p2')",
    "INSERT INTO storys VALUES ('wrong', 'p1')"
  ] do
    Pool.execute(pool, statement, [])?
  end
  let metadata = Person.__relationship_meta__() ++ Story.__relationship_meta__()
  println(String.join(metadata, "\n"))
  let people = Pool.query(pool, "SELECT * FROM people ORDER BY handle", [])?
  let paths = ["notes", "stories", "stories.notes", "stories.person"]
  for person in Repo.preload(pool, people, paths, metadata)? do
    println("${person}")
  end
  println("${Repo.preload(pool, people, ["stories", "stories.stories"], metadata)}")
  Ok(())
end
