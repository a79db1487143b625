"""A project with random edits of its definitions, impls, imports and files."""

import re
from random import Random

# `«a¦b»` chooses between strings. The first ones form a valid program. An option that starts with
# `!` can break it, so the next edit reverts that option.
TEMPLATES = {
    "base": """\
«¦service Log do
  fn init() = []
  call Add(n) do |numbers|
    (numbers.append(n + n), 0)
  end
end¦let limit = 3\npub fn limited() = limit»
pub struct Point do
  x :: Int
  y :: «Int = 0¦Int = 7¦Int = 2 + 3¦Float = 0.5¦!Int»
  «¦tags :: List<String> = []»
end«¦ deriving(Eq, Debug)¦ deriving(Eq, Debug, Json)»

pub type Shape do
  «Dot\n  Line(Int)¦Line(Int)\n  Dot¦!Dot\n  Line(Int)\n  Arc¦!Dot\n  Line(String)»
end

pub type Mode do
  Fast
  Slow
end deriving(Debug«, Eq¦!»)

interface Sized do
  fn size(self) -> Int
  fn double(self) -> Int do
    «self.size() * 2¦2¦Timer.sleep(1)\n    2»
  end
end

«pub¦!» fn scale(n :: Int«¦!, m :: Int») -> Int do
  «n * 2¦n * 2000 + 1¦Timer.sleep(1)\n  n¦println("scale")\n  n¦!"text"¦!n +¦!missing»
end

pub fn unit() = «1¦2.5¦"one"¦[1]¦(1, true)»
pub fn sum(a, b) = «a + b¦a¦if a > b do a else b end¦!a.x¦!a <> b»
pub fn apply(action) = action(«1¦2»)
«¦impl Sized for Int do\n  fn size(self) -> Int = self\nend»
«¦impl Hash for Mode do\n  fn hash(self) -> Int = 1\nend»
«¦impl Display for Mode do\n  fn to_string(self) -> String = "mode"\nend»
«¦pub fn scale(a, b, c) = a¦fn helper() = 1¦pub fn class() = 1»
pub fn next(n :: Int) -> Int = «n + 1¦n¦!Service.key()»
pub fn stamp() -> Int = «1¦DateTime.to_unix_ms(DateTime.utc_now())»
fn remote() -> Int = 1

actor resting(n :: Int) do
  receive do
    (:add, m) -> resting(n + m«¦ + 1»)
  end
end
""",
    "geometry": """\
import Base
«¦from Base import scale¦!import Missing¦!import Main»

pub struct Box do
  corner :: Point
end

impl Sized for Box do
  fn size(self) -> Int do
    «self.corner.x¦Base.scale(1)¦Timer.sleep(1)\n    1»
  end
end

«¦impl Sized for Point do\n  fn size(self) -> Int = self.x\nend»

«¦impl Display for Box do\n  fn to_string(self) -> String = "box"\nend»
pub fn origin() = Point { x: «0¦1» }
pub fn same(a :: Point, b :: Point) = a.x == b.x«¦ and a == b»
pub fn measure<T>(value :: T) -> Int where T: Sized = value.«size¦double»()
pub fn label(point :: Point) = "${point.x} ${Base.unit()}"
pub fn plus(a, b) = Base.sum(a, b)
pub fn modes() = "${Fast} ${[Slow]}«¦ ${Fast == Slow} ${Set.from_list([Fast])}¦! ${3.size()}»"
pub fn has(items, item) = items.contains(item)

pub fn length(shape :: Shape) -> Int do
  case shape do
    Dot -> 0
    Line(n) -> Base.apply(fn m -> n + m end)
    «¦_ -> 1»
  end
end
""",
    "jobs": """\
import Base
«¦import Geometry»
«¦!impl Add for String do\n  fn add(self, other) = self\nend»
fn twice(a) = a + a
pub fn doubled() = twice(«1¦!"a"»)

pub fn run() -> Int do
  «Base.scale(1)¦Job.await(Job.async(fn -> Base.scale(1) end)).unwrap_or(0)»
end

«¦service Till do
  fn init() -> Int = 0
  call Add(n :: Int) :: Int do |total|
    (total + Base.scale(n), total)
  end
end¦@entity
service Counter do
  fn init(key :: String) -> Int = Base.stamp()
  call Add() :: Int do |total|
    (Base.next(total), total)
  end
end»

«¦actor leaving() do
  Base.resting(1)
  terminate do
    println("left")
  end
end»
""",
    "main": """\
import Base
import Geometry
import Jobs

«¦fn unused() = 1¦!fn log() = Log.add(Log.start(), 1)¦!fn log() = Log.add(Log.start(), 0.5)»

fn «main¦!start»() do
  let point = Geometry.origin()
  println("${Geometry.measure(Box { corner: point })} ${Geometry.plus(«1, 2¦1.5, 2.5¦!true, 2»)}")
  println("${Base.apply(fn n -> «n¦Base.scale(n)» end)} ${Jobs.run()} ${Base.scale(«1¦!"1"»)}")
  «¦send(spawn(Base.resting, 1), (:add, 1))¦Process.monitor(spawn(Base.resting, 1))¦Base.unit()»
  println(Geometry.label(point))
end
""",
}
# `Jobs` and `Geometry` have sharded services here, and import each other.
CYCLE_TEMPLATES = {
    "base": """\
pub type Id = «String¦!Int»
pub struct Point do
  x :: «Int¦Float»
  «¦y :: Int = 0¦!y :: Int»
end
pub interface Sized do
  fn size(self) -> Int
end
pub fn origin() = Point { x: default() }
pub fn scale(n :: Int) -> Int = «n * 2¦n»
""",
    "geometry": """\
import Base
«import Jobs¦from Jobs import Worker¦!from Jobs import Worker, run¦!»
type Key = «Id¦String¦!Int»
«¦!struct Point do\n  x :: Int\nend¦pub fn added() = 1»
«¦impl Sized for Point do\n  fn size(self) = 1\nend»

«@sharded¦@sharded(idle: 5000)¦!@entity¦!» service Grid do
  fn init(_key«:: Key¦:: String¦!») = «0¦1¦Base.scale(2)»

  call Find(«_n :: Int¦_m :: Int¦!_n¦!_n :: Float¦!_n :: Int, _m :: Int¦!_n :: »)«:: Point¦!» do |n|
    «Worker.wake(1)¦Worker.wake(1, after: 5)¦Worker.load(1)¦!Worker.wake("1")¦!Jobs.run()»
    (n + «1¦2», Base.origin())
  end

  «¦watch Size() :: Int do |n|\n    n\n  end¦cast Clear() do\n    0\n  end»
end
""",
    "jobs": """\
«import Geometry¦import Geometry\nimport Base¦import Geometry as Plane»
«¦let limit = 3\npub fn limited() = limit¦!let first = run()¦!fn poke(_grid :: Pid<Grid>) = 1»
pub fn run() = "${Grid.find("a", 1«¦, timeout: 9»).«x¦x + default()¦!z¦!size()»}"

@sharded service Worker do
  fn init(_key :: «Int¦!String») = 0

  «cast¦!call» «Wake¦!Rouse»() do |n|
    «println(run())¦Timer.sleep(1)¦()¦!missing»
    n + 1
  end

  call Load() :: «Int¦Float¦Option<Int>¦!List» do |n|
    (n, «default()¦panic("busy")»)
  end
end
""",
    "main": """\
import Jobs
«¦import Geometry\nfn find() = Grid.find("b", 2)»

fn main() do
  Worker.wake(«1¦2»)
  println(Jobs.run())
end
""",
}
EXTRAS = (
    "pub fn extra() = 1\n",
    "import Base\nimpl Sized for Shape do\n  fn size(self) -> Int = 1\nend\n",
    "import Base\npub fn later() = fn n do\n  Timer.sleep(n)\n  n\nend\n",
    'import Base\npub fn far() = Node.call("a@b", Base.scale, 1)\n',
    "pub struct Other do\n  x :: String\nend\nlet first = 1\n",
    "import Base\nimpl Sized for Int do\n  fn size(self) -> Int = 2\nend\n",
    "import Base\nimpl Hash for Mode do\n  fn hash(self) -> Int = 2\nend\n",
    "interface Holder do\n  fn contains(self, item :: Int) -> Bool\nend\n",
    'import Base\n@workflow pub fn flow() -> String = "${[Fast]}"\n',
)
CHOICE = re.compile("«(.*?)»", re.DOTALL)


class EditedProject:
    """A project whose text follows from a selected option for each choice in `templates`."""

    def __init__(self, random: Random, templates: dict[str, str] = TEMPLATES) -> None:
        self.random = random
        self.templates = templates
        self.options = {
            (name, match.start()): match[1].split("¦")
            for name, template in templates.items()
            for match in CHOICE.finditer(template)
        }
        self.selected = {choice: options[0] for choice, options in self.options.items()}
        self.comments = dict.fromkeys(templates, 0)
        self.extras: dict[str, str] = {}
        self.imports: set[tuple[str, str]] = set()
        self.jobs = "Jobs"

    def edit(self) -> None:
        """Repair the project if the last edit may have broken it. Otherwise make a random edit."""
        random = self.random
        broken = [choice for choice, text in self.selected.items() if text.startswith("!")]
        kind = random.random()
        if broken and kind < 0.8:
            self.selected[broken[0]] = self.options[broken[0]][0]
        elif self.imports and kind < 0.1:
            # An import can bring in an impl that conflicts with another.
            self.imports.clear()
        elif kind < 0.55:
            choice = random.choice(list(self.options))
            others = [text for text in self.options[choice] if text != self.selected[choice]]
            self.selected[choice] = random.choice(others)
        elif kind < 0.62:
            self.comments[random.choice(list(self.templates))] = random.randrange(9)
        elif kind < 0.77 and self.extras:
            importer = random.choice(["geometry", "jobs", "main"])
            self.imports ^= {(importer, random.choice(list(self.extras)))}
        elif kind < 0.97:
            name = random.choice(["aside", "extra", "util"])
            self.imports = {pair for pair in self.imports if pair[1] != name}
            if self.extras.pop(name, None) is None:
                # An extra module can use only the types that `Base` defines in these templates.
                usable = (e for e in EXTRAS if self.templates is TEMPLATES or "Base" not in e)
                self.extras[name] = random.choice(
                    [e for e in usable if e not in self.extras.values()]
                )
        else:
            self.jobs = "Chores" if self.jobs == "Jobs" else "Jobs"

    def sources(self) -> dict[str, str]:
        sources = {name: self.source(name) for name in self.templates}
        sources[self.jobs.lower()] = sources.pop("jobs")
        return sources | self.extras

    def source(self, name: str) -> str:
        text = CHOICE.sub(
            lambda m: self.selected[name, m.start()].lstrip("!"), self.templates[name]
        )
        text += "".join(f"import {b.title()}\n" for a, b in sorted(self.imports) if a == name)
        return "# A comment.\n\n" * self.comments[name] + text.replace("Jobs", self.jobs)
