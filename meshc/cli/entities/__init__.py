"""The actions of `meshc entities`.

inspection   `list`, `show`, `failed` and `upgrade`
paged_state  the text of a state that has pages, for `show`
repair       `retry`, `discard`, `delete` and `set-package`
"""
