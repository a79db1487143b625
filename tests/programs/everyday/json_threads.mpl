# Read nested comments from JSON, drop the downvoted ones, and sort the replies by score.
struct Comment do
  author :: String
  votes :: Int
  replies :: List<Comment>
end deriving(Json)

fn thread(id :: Int, size :: Int) -> String do
  let replies = for child in id * 4 + 1..id * 4 + 5 when child < size do
    thread(child, size)
  end
  let votes = (id * 37 + 20) % 53 - 3
  "{\"author\": \"user${id % 97}\", \"votes\": ${votes}, \"replies\": [${replies.join(", ")}]}"
end

fn moderated(comment :: Comment) -> Comment do
  let replies = comment.replies
    |> List.filter(fn reply -> reply.votes >= 0 end)
    |> List.map(moderated)
    |> List.sort_by(fn reply -> (-reply.votes, reply.author) end)
  %{comment | replies: replies}
end

fn count(comment :: Comment) -> Int = 1 + comment.replies.map(count).sum()

fn depth(comment :: Comment) -> Int = 1 + comment.replies.map(depth).max().unwrap_or(0)

pub fn run(size :: Int) -> String do
  let original :: Comment = Json.decode(thread(0, size)).unwrap()
  let shown = moderated(original)
  "${count(shown)} of ${count(original)}, ${depth(shown)} deep: ${Json.encode(shown)}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
