"""Function references, dictionary passing and method dispatch in generated code."""
