"""The HTML documentation generator for `meshc doc --html`.

manual          pages for the documents, and for the files that they link to
library         pages for the standard library's modules
project         pages for a project's modules, from their `##` comments
highlight       syntax highlighting of Mesh code
markdown        converts Markdown to HTML
page            the page template, its navigation and the search index
generate        writes the site to a directory

The site works without a server: links are relative, and the search index is a script.
"""
