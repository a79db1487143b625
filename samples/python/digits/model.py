"""A scikit-learn classifier for 8 x 8 pixel images of handwritten digits, used by main.mpl."""

from functools import cache

from sklearn.datasets import load_digits
from sklearn.svm import SVC

_DIGITS = load_digits()
_TRAINING_SIZE = 1200


@cache
def _model() -> SVC:
    """Train the classifier on the first images of the data set, once per node."""
    return SVC(gamma=0.001).fit(_DIGITS.data[:_TRAINING_SIZE], _DIGITS.target[:_TRAINING_SIZE])


def read(digits: list[list[float]]) -> list[int]:
    """Return the predicted digit for each image, given as a list of 64 pixel values."""
    return _model().predict(digits).tolist()


def unknown() -> list[tuple[list[float], int]]:
    """Return the pixels and the label of each image that was not used for training."""
    pixels, labels = _DIGITS.data[_TRAINING_SIZE:], _DIGITS.target[_TRAINING_SIZE:]
    return list(zip(pixels.tolist(), labels.tolist(), strict=True))
