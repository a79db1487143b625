from Storage.Tables import create_tables
from Storage.Todos import add_todo, toggle_todo, list_todos, delete_todo
from Types.Todo import Todo, TodoError, Filter

fn fresh() -> PoolHandle ! String do
  let db = Pool.open("sqlite::memory:", 1, 1, 1000)?
  let _ = create_tables(db)?
  Ok(db)
end

fn titles(db :: PoolHandle, filter :: Filter) -> String do
  case list_todos(db, filter) do
    Ok(todos) -> String.join(List.map(todos, fn (todo :: Todo) -> todo.title end), ",")
    Err(reason) -> reason
  end
end

describe("storage") do
  test("a toggled todo is done") do
    case fresh() do
      Err(reason) -> assert_eq(reason, "")
      Ok(db) -> do
        let _ = add_todo(db, "tea", "")
        let _ = add_todo(db, "salt", "2026-02-01")
        let _ = toggle_todo(db, 2)
        assert_eq(titles(db, All), "tea,salt")
        assert_eq(titles(db, Open), "tea")
        assert_eq(titles(db, Done), "salt")
      end
    end
  end

  test("deleting a missing todo returns NotFound") do
    case fresh() do
      Err(reason) -> assert_eq(reason, "")
      Ok(db) -> do
        case delete_todo(db, 7) do
          Err(NotFound(id)) -> assert_eq("${id}", "7")
          _ -> assert(false)
        end
      end
    end
  end
end
