# Compute the surface of a voxel model and the supports that it needs for 3D printing.
type Cube = (Int, Int, Int)

let sides = [(1, 0, 0), (-1, 0, 0), (0, 1, 0), (0, -1, 0), (0, 0, 1), (0, 0, -1)]

fn block(corner :: Cube, width :: Int, depth :: Int, height :: Int) -> Set<Cube> do
  let (x, y, z) = corner
  let cubes = for i in 0..width do
    for j in 0..depth do
      for k in 0..height do
        (x + i, y + j, z + k)
      end
    end
  end
  Set.from_list(cubes.flatten().flatten())
end

fn model(size :: Int) -> Set<Cube> do
  (0..size).to_list().reduce(Set.new(), fn cubes, n ->
    let part = block((n * 2, n * 7 % 9, n * n % 7), 3 + n % 3, 3 + n % 4, 2 + n % 3)
    if n % 5 == 4 do
      cubes.difference(part)
    else
      cubes.union(part)
    end
  end)
end

fn open_faces(cubes :: Set<Cube>, cube :: Cube) -> Int do
  let (x, y, z) = cube
  sides.count(fn ((dx, dy, dz)) -> not cubes.contains((x + dx, y + dy, z + dz)) end)
end

fn support(cubes :: Set<Cube>, cube :: Cube) -> List<Cube> do
  let (x, y, z) = cube
  let below = (x, y, z - 1)
  if z == 0 or cubes.contains(below) do
    []
  else
    below :: support(cubes, below)
  end
end

pub fn run(size :: Int) -> String do
  let cubes = model(size)
  let all = cubes.to_list()
  let surface = all.map(fn cube -> open_faces(cubes, cube) end).sum()
  let supports = all.flat_map(fn cube -> support(cubes, cube) end)
  let solid = all.map(fn ((_, _, z)) -> z end).frequencies()
  let propped = supports.map(fn ((_, _, z)) -> z end).frequencies()
  let layers = for z in solid.keys().sort() do
    "layer ${z}: ${solid.get(z)} cubes, ${propped.get_or(z, 0)} supports"
  end
  layers.append("${cubes.size()} cubes, ${surface} faces, ${supports.length()} supports").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
