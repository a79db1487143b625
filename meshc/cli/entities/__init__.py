"""The actions of `meshc entities`.

reports     their results and errors, as JSON objects and as text
terminal    confirmation, progress and interruption
inspection  `list`, `show`, `failed` and `upgrade`
repair      `retry`, `discard`, `delete` and `set-package`
"""
