"""Programs as people write them who care about clarity, in Mesh and in Python."""
