# The last three quotes of a longer run close a heredoc, and a pattern is trimmed like a value.
fn kind(text) do
  case text do
    """
      one
        two
      """ -> "trimmed"
    """say "hi"""" -> "quoted"
    _ -> "other"
  end
end

fn main() do
  let name = "b"
  println("""a "b"""")
  println("""a ""b""""")
  println("""a "${name}"""")
  println("""${name}"""""")
  println("[" <> """""" <> """"""" <> "]")
  println(kind("one\n  two"))
  println(kind("""
  one
    two
  """))
  println(kind("say \"hi\""))
end
