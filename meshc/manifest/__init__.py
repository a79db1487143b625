"""The project manifest, `mesh.toml`, and its dependencies.

schema                parses and validates the manifest
toml_spans            source spans of TOML keys and values
python_requirements   checks `[python] requires`
lock                  the lock file, `mesh.lock`
graph                 transitive dependencies
installed             the installed packages
"""
