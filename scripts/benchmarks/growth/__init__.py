"""How the cost of processes grows with what they have to do with."""
