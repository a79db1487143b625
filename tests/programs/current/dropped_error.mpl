fn visit(action :: Fun(String) -> ()) = action("notes.txt")

fn main() do
  visit(File.read)
  visit(fn path -> File.delete(path) end)
  visit(fn path -> String.length(path) end)
end
