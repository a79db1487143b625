# Summarize survey responses in JSON Lines format by team and question.
struct Response do
  team :: String
  scores :: Map<String, Int>
  comment :: String?
end deriving(Json)

struct Summary do
  team :: String
  comments :: Int
  net_scores :: Map<String, Int>
end deriving(Json)

fn questions() = ["pay", "tools", "growth", "balance", "leadership"]

fn document(n :: Int) -> String do
  let scores = for (i, question) in questions().enumerate() when (n + i) % 7 != 0 do
    "\"${question}\": ${(n * n + i * 31 + n / 3) % 11}"
  end
  let comment = if n % 4 == 0 do
    "\"More light in room ${n % 30}\""
  else
    "null"
  end
  "{\"team\": \"team ${n % 13}\", \"scores\": {${scores.join(", ")}}, \"comment\": ${comment}}"
end

fn net_score(scores :: List<Int>) -> Int do
  scores.count(fn score -> score >= 9 end) - scores.count(fn score -> score <= 6 end)
end

fn summary(team :: String, responses :: List<Response>) -> Summary do
  let net_scores = for question in questions() do
    (question, net_score(responses.filter_map(fn r -> r.scores.find(question) end)))
  end
  Summary {
    team: team,
    comments: responses.count(fn r -> r.comment.is_some() end),
    net_scores: Map.from_list(net_scores)
  }
end

pub fn run(size :: Int) -> String do
  let responses :: List<Response> = for n in 0..size do
    Json.decode(document(n)).unwrap()
  end
  let summaries = for {team, group} in responses.group_by(fn r -> r.team end) do
    summary(team, group)
  end
  let ranked = summaries.sort_by(fn s -> (-s.net_scores.values().sum(), s.team) end)
  Json.encode(ranked)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
