# Split a play into one part per role, with each speech preceded by its cue.
let roles = ["DUKE", "VIOLA", "NURSE", "CAPTAIN", "FOOL", "MARIA", "PRIEST"]

let vocabulary = "my lord the night is long and love will not wait for any ship at sea".words()

let directions = ["", "[aside] ", "", "[kneeling at the door] ", ""]

struct Speech do
  scene :: String
  role :: String
  words :: List<String>
end

fn script_line(n :: Int) -> String do
  if n % 25 == 0 do
    return "SCENE ${n / 25 + 1}"
  end
  let words = for k in 0..4 + n * 7 % 13 do
    vocabulary.get((n * 3 + k * k) % vocabulary.length())
  end
  let role = roles.get((n * n + n / 3) % roles.length())
  "${role}: ${directions.get(n % 5)}${words.join(" ").capitalize()}."
end

fn speeches(script :: String) -> List<Speech> do
  let (_, found) = script.lines().reduce(("", []), fn ((scene, found), line) ->
    case line.split_once(": ") do
      None -> (line.capitalize(), found)
      Some((role, text)) ->
        let words = Regex.replace(~r/\[[^\]]*\]/, text, "").words()
        (scene, found.append(Speech {
          scene: scene,
          role: role,
          words: words
        }))
    end
  end)
  found
end

fn cue(before :: Speech, speech :: Speech) -> String do
  if before.scene != speech.scene do
    "(${speech.scene} opens)"
  else if before.role == speech.role do
    "(after a pause)"
  else
    "... ${before.words.drop(before.words.length() - 3).join(" ")}"
  end
end

fn part(role :: String, entries :: List<(Speech, Speech)>) -> String do
  let words = entries.map(fn ((_, speech)) -> speech.words.length() end).sum()
  let scenes = entries.map(fn ((_, speech)) -> speech.scene end).uniq().length()
  let lines = for (before, speech) in entries do
    "${cue(before, speech).pad_start(40)}\n${speech.words.join(" ")}"
  end
  "${role.capitalize()}: ${words} words in ${scenes} scenes\n${lines.join("\n")}"
end

pub fn run(size :: Int) -> String do
  let play = speeches((0..size).map(script_line).join("\n"))
  let silence = Speech {
    scene: "",
    role: "",
    words: []
  }
  let by_role = (silence :: play).zip(play).group_by(fn ((_, speech)) -> speech.role end)
  by_role.keys().sort().map(fn role -> part(role, by_role.get(role)) end).join("\n\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
