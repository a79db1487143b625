"""Package sources.

contents   the files of a fetched package: limits, installation and comparison
archive    the `.tar.gz` format of published packages
git        git dependencies
registry   the package registry client and publisher
pip        installation of Python requirements
programs   lookup of external programs
"""
