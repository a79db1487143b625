"""The actions of `meshc store`.

transfer      `export` and `import`
verification  `verify`
check         `check`
"""
