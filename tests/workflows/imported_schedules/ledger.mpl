@entity service Entries do
  fn init() -> List<String> = []

  cast Add(name :: String) do |names|
    names.append(name)
  end

  call All() :: List<String> do |names|
    (names, names.sort())
  end
end

@workflow(cron: "0 0 * * *") fn close(_due :: DateTime) = Entries.add("indirect")
