"""Type-directed generation of JSON encoders and decoders."""
