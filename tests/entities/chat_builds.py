"""Builds of `samples/chat` that change the type of a room's state, as the page on upgrades does.

The new state is a map of the messages, so each conversion rewrites the whole history.
"""

import shutil
from pathlib import Path
from typing import Final

from tests.web.chat import SAMPLE

_INIT: Final = "  fn init(_name :: String) = History {}\n"

_ARCHIVE: Final = """\
struct Archive do
  by_id :: Map<Int, Message> = %{}
  next_id :: Int = 0
end

"""

_OPPOSITE_UPGRADE: Final = """\
  fn upgrade(new :: Archive) = History {
    messages: for id in 0..new.next_id do new.by_id.find(id) end,
    erased: new.next_id - new.by_id.size()
  }
"""

_NEW_ROOM: Final = """\
@entity service Room do
  fn init(_name :: String) = Archive {}
  fn view(archive) = RoomSize { messages: archive.by_id.size() }

  fn upgrade(old :: History) do
    let kept = old.messages.filter_map(fn slot -> slot end)
    let by_id = kept.reduce(%{}, fn by_id, message -> Map.put(by_id, message.id, message) end)
    Archive { by_id, next_id: old.messages.length() }
  end

  call Say(user :: String, text :: String) :: () do |archive|
    let (id, at) = (archive.next_id, DateTime.utc_now())
    (%{archive | by_id: archive.by_id.put(id, Message { id, user, text, at }), next_id: id + 1}, ())
  end

  call Erase(user :: String) :: () do |archive|
    (%{archive | by_id: archive.by_id.filter(fn _, message -> message.user != user end)}, ())
  end

  watch Page(before :: Int?, text :: String) :: History do |Archive { by_id, next_id }|
    let stop = Math.min(before.unwrap_or(next_id), next_id)
    let earlier = Iter.map(0..stop, fn age -> by_id.find(stop - 1 - age) end)
    let matches = fn message -> message.text.to_lower().contains(text.to_lower()) end
    let found = earlier.filter(fn slot -> slot.map(matches) == Some(true) end)
    History { messages: found.take(50).collect(), erased: next_id - by_id.size() }
  end
end

"""

# Concurrent authors share commits, which makes this much faster than one request after another.
_FILLER: Final = """\
from Rooms import Room

fn main() do
  let each = Env.args().get(0).to_int().unwrap() / 100
  let authors = for author in 0..100 do
    Job.async(fn ->
      for number in 0..each do
        Room.say("lobby", "user ${author}", "This is message ${number} of author ${author}.")
      end
    end)
  end
  authors.map(fn author -> Job.await(author).unwrap() end)
  println("filled")
end
"""


def _copy(target: Path, file: str, text: str) -> Path:
    shutil.copytree(SAMPLE, target, ignore=shutil.ignore_patterns("*.test.mpl", ".mesh"))
    (target / file).write_text(text)
    return target


def filler(folder: Path) -> Path:
    """Write a program in which 100 users say as many messages in all as its argument names."""
    return _copy(folder / "filler", "main.mpl", _FILLER)


def prepared(folder: Path) -> Path:
    """Write the build that keeps the old state, and has the opposite `upgrade`."""
    before, after = (SAMPLE / "rooms.mpl").read_text().split(_INIT)
    return _copy(
        folder / "prepared", "rooms.mpl", _ARCHIVE + before + _INIT + _OPPOSITE_UPGRADE + after
    )


def changed(folder: Path) -> Path:
    """Write the build with the new state."""
    source = (SAMPLE / "rooms.mpl").read_text()
    before, after = source[: source.index("@entity")], source[source.index("@step") :]
    return _copy(folder / "changed", "rooms.mpl", _ARCHIVE + before + _NEW_ROOM + after)
