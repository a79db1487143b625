# A Python context manager and a Python iterator.
@python("io.StringIO") type File
@python("io.StringIO(text)", :with) fn reading<T>(text :: String, body :: Fun(File) -> T) -> T
@python("file") fn lines(file :: File) -> Iter<String>

fn main() = println("${reading("a\nb\nc", fn file -> lines(file) |> Iter.count() end)} lines")
