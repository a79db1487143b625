# Bug: a sign-up workflow claims a user name with an insert, and reports every conflict as "the
# name is taken". A repeated attempt of the step conflicts with the row of its own first attempt.
# The sign-up is then rejected, although the name now belongs to that user.
#
# Fault: the step runs again after its insert has committed. Its node crashes or loses the run
# before the result is recorded, or the database reports an error for a successful write.
#
# Fix: after a conflict, read the row, and succeed if it belongs to the same user.
#
# Symptom: a rejected user owns the name

import Harness

let fixed = false

fn url() = "sqlite:${Sim.shared("users.db")}"

fn query(sql :: String, params :: List<String>) do
  let db = Pool.open(url(), 1, 1, 5000)?
  let rows = Pool.query(db, sql, params)
  Pool.close(db)
  rows
end

fn owners(name :: String) -> List<String> ! String do
  let rows = query("SELECT owner FROM names WHERE name = $1", [name])?
  Ok(rows.map(fn row -> row.get("owner") end))
end

fn insert_name(user :: String, name :: String) -> Bool ! String do
  let sql = "INSERT INTO names VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING name"
  if query(sql, [name, user])?.length() == 1 do
    Ok(true)
  else if fixed do
    Ok(owners(name)? == [user])
  else
    Ok(false)
  end
end

@step(retries: 20) fn claim_name(user :: String, name :: String) -> Bool do
  case insert_name(user, name) do
    Ok(claimed) -> claimed
    Err(reason) -> Workflow.retry(reason)
  end
end

@entity service Profile do
  fn init(_user :: String) = ""

  cast Activate(name :: String) do |_previous|
    name
  end
end

@workflow fn sign_up(user :: String, name :: String) -> () ! String do
  if not claim_name(user, name) do
    return Err("the name is taken")
  end
  Profile.activate(user, name)
  Ok(())
end

# Every fifth user asks for the same name as the previous user.
fn wanted_name(number :: Int) when number % 5 == 4 = "name-${number - 1}"
fn wanted_name(number) = "name-${number}"

fn register(number :: Int) do
  let user = "user-${number}"
  Harness.retry(fn -> Workflow.start(user, sign_up, user, wanted_name(number)) end)
  ()
end

# Wait for a run. Skip ahead after each timeout, because a retry can have a long delay.
fn outcome(number :: Int, attempts :: Int) do
  let run = Workflow.handle("user-${number}", sign_up)
  case Harness.retry(fn -> Workflow.await(run, 10000) end) do
    Err(Timeout) when attempts > 1 ->
      Entity.advance(3600000)
      outcome(number, attempts - 1)
    result -> result
  end
end

fn owns_name(number :: Int) = owners(wanted_name(number)).unwrap() == ["user-${number}"]

fn check(number :: Int) do
  case outcome(number, 12) do
    Ok(Ok(_)) -> assert(owns_name(number))
    Ok(Err(_)) -> if owns_name(number) do
      panic("a rejected user owns the name: user-${number}")
    end
    # Repeated crashes block a run, which then waits for an operator.
    Err(Blocked(_)) -> ()
    Err(error) -> panic("the sign-up of user-${number} did not finish: ${error}")
  end
end

test("a sign-up is rejected only if another user has the name") do
  Sim.run(fn ->
    query("CREATE TABLE names (name TEXT PRIMARY KEY, owner TEXT)", []).unwrap()
    Harness.start(Harness.serve)
    register(0)
    assert_eq(outcome(0, 12), Ok(Ok(())))
    let count = Harness.during_chaos(15000, register)
    for number in 1..(count + 1) do
      check(number)
    end
  end)
end
