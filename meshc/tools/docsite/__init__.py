"""A website of the guide, the library and a project, for `meshc doc --html`.

    documents    the project's own documents, as they are installed
    library      pages of the library's modules
    project      pages of the modules of a program, with its `##` comments
    highlight    Mesh code in colours
    markdown     texts to HTML
    page         what stands around the content of each page; the search index
    writing      all of it into a directory

The pages work from files, without a server: links are relative, and the index of the search is a
script.
"""
