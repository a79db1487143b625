"""Dictionary passing: hidden arguments that describe a generic function's type arguments."""
