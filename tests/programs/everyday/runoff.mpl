# Run an instant-runoff election, eliminating the last candidate until one has a majority.
type Ballot = List<String>

fn ballot(voter :: Int, candidates :: List<String>) -> Ballot do
  let choices = for rank in 0..2 + voter % 5 do
    candidates.get((voter * voter + rank * (voter % 11 + 1) * 13) % 89 % candidates.length())
  end
  choices.uniq()
end

fn tally(ballots :: List<Ballot>, running :: Set<String>) -> List<(String, Int)> do
  let votes = ballots
    |> List.filter_map(fn ballot -> ballot.find(fn name -> running.contains(name) end) end)
    |> List.frequencies
  running.to_list()
    |> List.map(fn name -> (name, votes.get_or(name, 0)) end)
    |> List.sort_by(fn ((name, count)) -> (-count, name) end)
end

fn rounds(ballots :: List<Ballot>, running :: Set<String>) -> List<String> do
  let standing = tally(ballots, running)
  let line = standing.map(fn ((name, count)) -> "${name} ${count}" end).join(", ")
  let (leader, most) = standing.head()
  if 2 * most > standing.map(Tuple.second).sum() do
    [line, "${leader} is elected"]
  else
    let (weakest, _) = standing.last()
    line :: rounds(ballots, running.remove(weakest))
  end
end

pub fn run(size :: Int) -> String do
  let candidates = ["Ada", "Ben", "Cleo", "Dev", "Eva", "Finn", "Gus", "Hana", "Ivo", "Jo"]
  let ballots = for voter in 0..size do
    ballot(voter, candidates)
  end
  rounds(ballots, Set.from_list(candidates)).join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
