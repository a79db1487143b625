"""Cross-validation of a support vector classifier, used by main.mpl."""

import numpy as np
from sklearn.model_selection import cross_val_predict
from sklearn.svm import SVC


def count_correct(x: np.ndarray, y: np.ndarray, gamma: float) -> int:
    """Return the number of rows of `x` that get their label in `y`, with two folds."""
    return int(np.sum(cross_val_predict(SVC(gamma=gamma), x, y, cv=2) == y))
