package dev.koi.cli.keepalived;

/** How a tracked thing counts. With the value 0, its failure is a FAULT. */
record Weight(int value, boolean reverse) {

  static final Weight NONE = new Weight(0, false);
  private static final int MAX = 254;

  /** After {@code weight N [reverse|noreverse]}, if the statement has that from this word on. */
  Weight with(Statement statement, int index) throws ImportException {
    if (statement.words().size() <= index) {
      return this;
    }
    String direction = statement.words().size() > index + 2 ? statement.word(index + 2) : "";
    if (!statement.word(index).equals("weight") || !direction.matches("((no)?reverse)?")) {
      throw statement.error("expected one name in a line, and then at most: weight N [reverse]");
    }
    return new Weight(
        statement.number(index + 1, -MAX, MAX),
        direction.isEmpty() ? reverse : direction.equals("reverse"));
  }

  boolean ranks() {
    return value != 0;
  }

  int signed() {
    return reverse ? -value : value;
  }
}
