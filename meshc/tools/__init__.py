"""Developer tools. A build needs none of them.

ide                 incremental queries over a workspace
lsp                 the language server
formatter           the source formatter
highlighting        syntax highlighting for websites
repl                the REPL
testing             the test runner
dashboard           the dashboard of `meshc observe --web`
values              Mesh values as the input and the output of commands
library_index       the public modules and functions of the standard library
docsite             the HTML documentation generator
python_signatures   checks and generates `@python` declarations
compat              the contract of a build, for `meshc compat`
compat_bodies       the comparison of the bodies of workflows
compat_creations    the code that creates structs without the fields of another build
packages            git dependencies and the package registry
"""
