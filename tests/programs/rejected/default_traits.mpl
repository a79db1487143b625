struct Bare do
  n :: Int
end deriving()

struct Listed do
  n :: Int
end deriving(Json, Debug)

struct Tag do
  n :: Int
end deriving(Json)

impl Eq for Tag do
  fn eq(self, other) = true
end

type Shape do
  Dot
end deriving(Json)

fn bare(a :: Bare) = a == a

fn listed(a :: Listed) = a == a

fn tag(a :: Tag) = a < a

fn shape(a :: Shape) = a.hash()

fn main() = ()
