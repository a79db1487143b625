"""Python syntax trees: nodes with positions, names, and changes of what has been made."""
