# Bug: A document keeps the edit with the latest wall-clock time of the node that received it.
# Fault: Clock skew that exceeds the time between two edits.
# Fix: Order the edits by the client's revision number.
# Symptom: assert_eq failed

import Harness

let fixed = false

@entity service Document do
  fn init() = (0, "")

  call Save(version :: Int, text :: String) :: Bool do |state|
    let (latest, _) = state
    (
      if version >= latest do
        (version, text)
      else
        state
      end,
      true
    )
  end

  call Text() :: String do |state|
    let (_, text) = state
    (state, text)
  end
end

fn save(revision :: Int, text :: String) do
  Document.save(
    if fixed do
      revision
    else
      DateTime.to_unix_ms(DateTime.utc_now())
    end,
    text
  )
end

test("a client reads its last edit") do
  Sim.run(fn ->
    Harness.start(Harness.serve)
    Harness.during_chaos(10000, fn n ->
      Harness.retry(fn -> save(n, "draft ${n}") end)
      assert_eq(Harness.retry(fn -> Document.text() end), "draft ${n}")
    end)
  end)
end
