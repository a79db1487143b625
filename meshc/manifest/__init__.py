"""`mesh.toml` and what it names: `places` (where keys stand), `schema` (what it may say),
`requirements` (packages of Python), `lock` (`mesh.lock`), `graph` (dependencies of dependencies),
`installed` (the packages that are there)."""
