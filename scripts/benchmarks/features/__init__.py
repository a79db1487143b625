"""One short program for each feature of the language and its library, in Mesh and Python."""
