"""The commands of meshc, a module for each: what it takes, and the way to what it does.
`meshc.cli.arguments` lists them and says what such a module has."""
