# Interpret line editor scripts: go, find, insert, delete, replace and undo.
let fruits = ["apple", "pear", "plum", "fig", "lime", "date", "quince"]

struct Editor do
  lines :: List<String>
  cursor :: Int
  history :: List<(List<String>, Int)>
  printed :: List<String>
end

fn command(n :: Int) -> String do
  let fruit = fruits.get(n / 3 % 7)
  case (n * 7 + n / 10) % 10 do
    0 | 1 -> "go ${n * 31 % 97}"
    2 -> "find ${fruit}"
    3 | 4 -> "insert ${n} crates of ${fruit}"
    5 | 6 -> "delete"
    7 -> "replace crates boxes"
    8 -> "undo"
    _ -> "print"
  end
end

fn edit(editor :: Editor, lines :: List<String>) -> Editor do
  %{editor |
    lines: lines,
    cursor: Math.min(editor.cursor, lines.length() - 1),
    history: (editor.lines, editor.cursor) :: editor.history
  }
end

fn execute(editor :: Editor, line :: String) -> Editor do
  let (lines, cursor) = (editor.lines, editor.cursor)
  case line.words() do
    ["go", number] -> %{editor | cursor: Math.min(number.to_int().unwrap(), lines.length() - 1)}
    ["find", word] -> case lines.drop(cursor + 1).find_index(fn text -> text.contains(word) end) do
      Some(offset) -> %{editor | cursor: cursor + 1 + offset}
      None -> editor
    end
    "insert" :: words -> edit(editor, lines.take(cursor) ++ [words.join(" ")] ++ lines.drop(cursor))
    ["delete"] when lines.length() > 1 -> edit(editor, lines.take(cursor) ++ lines.drop(cursor + 1))
    ["replace", old, new] -> edit(editor, lines.set(cursor, lines.get(cursor).replace(old, new)))
    ["undo"] when not editor.history.is_empty() ->
      let (lines, cursor) = editor.history.head()
      %{editor | lines: lines, cursor: cursor, history: editor.history.tail()}
    ["print"] -> %{editor | printed: editor.printed.append("${cursor}: ${lines.get(cursor)}")}
    _ -> %{editor | printed: editor.printed.append("? ${line}")}
  end
end

pub fn run(size :: Int) -> String do
  let script = (0..size).map(command).join("\n")
  let lines = (0..80).map(fn n -> "${n} crates of ${fruits.get(n % 7)}" end)
  let start = Editor {
    lines: lines,
    cursor: 0,
    history: [],
    printed: []
  }
  let editor = script.lines().reduce(start, execute)
  (editor.printed ++ editor.lines).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
