# Design rule checks.
import Board

pub fn pairs(nets :: Set<String>, others :: Set<String>) -> List<(String, String)> do
  nets.to_list().flat_map(fn a ->
    for b in others when a < b do
      (a, b)
    end
  end)
end

pub fn too_close(copper :: Map<Cell, Set<String>>, cell :: Cell) -> List<(String, String)> do
  let (layer, x, y) = cell
  [(layer, x + 1, y), (layer, x - 1, y), (layer, x, y + 1), (layer, x, y - 1)]
    |> List.filter_map(fn beside -> copper.find(beside) end)
    |> List.flat_map(fn others -> pairs(copper.get(cell), others) end)
end
