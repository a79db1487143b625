@stored("Main.A") actor named() do end
@stored("Main.A") type Alias = Int
@stored("Main.A") @stored("Main.B") struct Twice do end
@stored("Main.A") @entity("Main.A") service Both do end
@stored type Bare do A end
@stored(Main.A) struct Unquoted do end
@stored("Main.A#b") struct Shape do
  @stored("") empty :: Int
  @stored("a.b") dotted :: Int
  @stored("t") table "shapes"
end
@stored("@run") @entity service Internal do
  @stored("Get it") call Get() do |n| (n, n) end
  @index(a) fn init() = 0
  @index fn view(n) = n
end
