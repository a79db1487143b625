# Module names in an installed package are relative to the package's directory. The package's own
# main.mpl is excluded, as are modules that the project also defines.
import Shapes.Area
import Helper
from Text import shout

fn main() do
  println("${Area.of(Square { side: 3 })} ${Helper.whose()}")
  println(shout("square"))
end
