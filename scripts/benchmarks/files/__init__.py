"""Large-file benchmark."""
