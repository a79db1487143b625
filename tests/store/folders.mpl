# An entity with two large lists, one of them in an optional field.

type Status do
  Draft
  Archived
  Opened
end

struct Note do
  text :: String
  status :: Status
end

struct Event do
  number :: Int
  status :: Status
end

struct Folder do
  notes :: List<Note>
  history :: List<Event> = []
end

fn events() = for number in 0..1000 do
  Event {
    number,
    status: Opened
  }
end

fn note(number :: Int) do
  Note {
    text: "Note ${number}",
    status: if number == 234 do
      Archived
    else
      Draft
    end
  }
end

@entity service Folders do
  fn init(size :: Int) = Folder { notes: for number in 0..size do
    note(number)
  end }

  call Record() :: () do |folder|
    (%{folder | history: events()}, ())
  end

  call Add() :: () do |folder|
    (%{folder | notes: folder.notes.append(note(folder.notes.length()))}, ())
  end

  call Summary() :: String do |folder|
    let size = folder.notes.length()
    let notes = for number in 0..size do
      note(number)
    end
    (folder, "${size} ${folder.notes == notes} ${folder.history == events()}")
  end
end

fn main() do
  for line in IO.lines() do
    let words = line.split(" ")
    let size = String.to_int(words.get(1)).unwrap()
    if words.get(0) == "record" do
      Folders.record(size)
    else
      Folders.add(size)
    end
    println(Folders.summary(size))
  end
end
