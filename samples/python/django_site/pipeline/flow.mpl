# A workflow whose steps use the ORM.
@python("documents.tasks.load") fn load_text(pk :: Int) -> String
@python("documents.tasks.save") fn save_words(pk :: Int, words :: Int)

@step(concurrency: 10) pub fn load(pk :: Int) -> String = load_text(pk)

@step(concurrency: 10) pub fn save(pk :: Int, words :: Int) = save_words(pk, words)

@workflow pub fn count_words(pk :: Int) -> Int do
  let words = load(pk).split(" ").length()
  save(pk, words)
  words
end
