"""Databases: what the library needs to write statements and to run them.

* `database`: what a connection and a pool are to those who run statements.
* `handle`: a connection as a program has it; what it stands for is a session of `sqlite` or
  `postgres`.
* `pool`, with `line`: connections that are lent, and who waits for one.
* `rows`: what comes back, as programs have it.
* `text`: SQL with its parameters. Made of it are `expression`, with `comparison`, and `query`;
  `changes` (of rows), `schema` and `partitions` (of tables).
* `running`, `lending`: texts that are run, and connections lent to functions of the program.
* `changeset`, with `refusals` (what the database says against one); `preload`; `orm`; `migrations`.
"""
