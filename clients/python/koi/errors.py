"""What the client raises."""


class KoiError(Exception):
    """The base of all errors of this package."""


class Unreachable(KoiError):
    """No answer came. An order or a write may have been carried out all the same."""


class Refused(KoiError):
    """The cluster refused, or failed. `refusal` is a stable word, and `code` the exit code of the CLI."""

    def __init__(self, message: str, refusal: str, code: int) -> None:
        super().__init__(message)
        self.refusal = refusal
        self.code = code
