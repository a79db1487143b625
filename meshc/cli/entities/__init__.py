"""The actions of `meshc entities`.

inspection  `list`, `show`, `failed` and `upgrade`
schemas     `schemas`
repair      `retry`, `discard`, `delete` and `set-package`
"""
