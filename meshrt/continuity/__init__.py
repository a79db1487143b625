"""Work of the whole cluster: `@cluster` functions, clustered routes, `Continuity`.

record       what is known of a piece of work
placement    which nodes a key stands for
journal      what has happened of late, for operators
ledger       the rules: who does what, and what becomes of it when nodes are lost. No sockets, no
             clock
working      the processes that do the work
member       this program's part: its process, which talks with others, and those who wait
requests     HTTP requests and responses as values
routes       HTTP.clustered
startup      the work that begins when `main` has returned
reports      records in the words of programs and operators
questions    Continuity

docs/cluster.md says what is promised.
"""
