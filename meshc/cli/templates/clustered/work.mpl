# Runs on one node, once each time the whole cluster starts.
@cluster pub fn add() -> Int do
  let sum = 1 + 1
  Log.info("1 + 1 = ${sum}")
  sum
end
