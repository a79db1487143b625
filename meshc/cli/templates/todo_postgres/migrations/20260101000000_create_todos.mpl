# Do not edit a migration after it has been applied. Add one with `meshc migrate generate NAME`.
from Storage.Tables import create_tables

pub fn up(pool :: PoolHandle) -> Int ! String do
  create_tables(pool)
end

pub fn down(pool :: PoolHandle) -> Int ! String do
  Migration.drop_table(pool, "tags")?
  Migration.drop_table(pool, "todos")
end
