# The rules of a board, and three users who edit and watch one on three simulated nodes.

from Boards import Board, Edit, Page

let machines = ["a", "b", "c"]

let users = ["ann", "bob", "cy"]

fn any_machine() = machines.get(Random.int(0..3))

# Repeat a request with the same key until a node accepts it, as the page's `post` does.
fn move_card(user :: String, x :: Int) do
  let response = Http.build(:post, "http://${any_machine()}:8080/cards?board=ideas&user=${user}")
    |> Http.header("Idempotency-Key", "move-${x}")
    |> Http.json(Json.encode(Edit {
      id: user,
      is_new: true,
      text: Some("Hello"),
      x: Some(x)
    }))
    |> Http.send()
  if response.map(fn r -> r.status end) != Ok(204) do
    Sim.sometimes("a request is repeated", true)
    Timer.sleep(250)
    move_card(user, x)
  end
end

fn note_pages(user :: String) do
  Watch.subscribe(Board.page("ideas", as: user), fn page -> page end)
  while true do
    receive do
      page -> Sim.note(user, Json.encode(page))
    end
  end
end

# Watch on another node whenever the current one fails.
fn viewer(user :: String) do
  while true do
    let _ = Sim.on(any_machine(), fn -> note_pages(user) end)
    Timer.sleep(250)
  end
end

fn pages(user :: String) = Sim.history(user)
  .map(fn ((_, text)) -> Page.from_json(text).unwrap() end)

fn position(page :: Page, id :: String) = page.cards.find(id).map(fn c -> c.x end).unwrap_or(0)

fn expect_positions(expected :: List<Int>) do
  for user in users do
    Sim.eventually("${user} sees all users, and the cards at ${expected}", 60000, fn ->
      case pages(user).reverse() do
        page :: _ -> page.users.sort() == users
          and users.map(fn id -> position(page, id) end) == expected
        [] -> false
      end
    end)
  end
end

fn start() do
  for machine in machines do
    Sim.start(machine, %{"HOST" => "0.0.0.0"}, Sim.build("."))
  end
  Timer.sleep(3000)
  for user in users do
    spawn(viewer, user)
  end
  expect_positions([0, 0, 0])
end

fn change(body :: String) = Board.change("plans", Edit.from_json(body).unwrap())

test("an edit of a deleted card does not bring it back") do
  assert_eq(change("""{"id": "a", "is_new": true, "text": "Tea"}"""), Ok(()))
  assert_eq(change("""{"id": "a", "text": ""}"""), Ok(()))
  assert_eq(change("""{"id": "a", "x": 5}"""), Err("Another user has deleted it."))
  assert_eq(change("""{"id": "a", "text": "Cake"}"""), Err("Another user has deleted it."))
end

test("a full board refuses a new card, and accepts other edits") do
  let add = fn id -> change("""{"id": "${id}", "is_new": true, "text": "Tea"}""") end
  for id in 0..5000 do
    add(id).unwrap()
  end
  assert_eq(add(5000), Err("The board is full. Delete another card first."))
  assert_eq(change("""{"id": "7", "x": 5}"""), Ok(()))
end

test("all users agree after crashes, and no card moves back") do
  Sim.run(5, fn ->
    start()
    let editors = for user in users do
      Job.async(fn ->
        for x in 1..11 do
          move_card(user, x)
          Timer.sleep(500)
        end
      end)
    end
    Sim.chaos(5000, [:crash, :stop])
    for editor in editors do
      Job.await(editor).unwrap()
    end
    expect_positions([10, 10, 10])
    for user in users do
      for id in users do
        let seen = pages(user).map(fn page -> position(page, id) end)
        assert_eq(seen, seen.sort())
      end
    end
  end)
end

test("a request that is repeated after a crash does not undo a later one") do
  Sim.run(5, fn ->
    start()
    move_card("ann", 1)
    move_card("ann", 2)
    for machine in machines do
      Sim.crash(machine)
      Sim.restart(machine)
    end
    move_card("ann", 1)
    # Bob's key equals Ann's, but his request is not a repetition.
    move_card("bob", 1)
    expect_positions([2, 1, 0])
  end)
end
