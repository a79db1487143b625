# Sort tasks topologically by their dependencies.
struct Task do
  name :: String
  needs :: List<String>
end

fn tasks(size :: Int) -> List<Task> do
  for n in 0..size do
    let needs = [n / 2, n / 3].filter(fn other -> other % 3 == 1 end).uniq()
    Task {
      name: "task${n}",
      needs: needs.map(fn other -> "task${other}" end)
    }
  end
end

fn users(tasks :: List<Task>) -> Map<String, List<String>> do
  tasks.reduce(%{}, fn users, task ->
    task.needs.reduce(users, fn users, need ->
      Map.put(users, need, Map.get_or(users, need, []).append(task.name))
    end)
  end)
end

fn order([], _, _, done) = done.reverse()
fn order((task :: ready), missing, users, done) do
  let waiting = users.get_or(task, [])
  let missing = waiting.reduce(missing, fn missing, user ->
    missing.update(user, 0, fn left -> left - 1 end)
  end)
  let freed = waiting.filter(fn user -> missing.get(user) == 0 end)
  order(ready ++ freed, missing, users, task :: done)
end

pub fn run(size :: Int) -> String do
  let tasks = tasks(size)
  let missing = Map.from_list(tasks.map(fn task -> (task.name, task.needs.length()) end))
  let ready = tasks.filter(fn task -> task.needs.is_empty() end).map(fn task -> task.name end)
  order(ready, missing, users(tasks), []).join(" ")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
