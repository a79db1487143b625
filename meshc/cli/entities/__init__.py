"""The actions of `meshc entities`.

reports     their results and errors, as JSON objects and as text
terminal    confirmation, progress and interruption
running     the execution of an action, which `meshc workflows` shares with the two above
inspection  `list`, `show`, `failed` and `upgrade`
schemas     `schemas`
repair      `retry`, `discard`, `delete` and `set-package`
"""
