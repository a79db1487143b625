"""Package sources.

git        git dependencies
registry   the package registry client and publisher
"""
