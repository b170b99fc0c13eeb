package adapter;

import java.util.Optional;

/** A test needs something that only a node inside the JVM has. The error is recorded, because tests swallow errors. */
final class Unsupported extends Error {
  private static volatile Throwable first;

  Unsupported(String need) {
    super(need);
    if (first == null) first = this;
  }

  static boolean wasThrown() {
    return first != null;
  }

  static Optional<Throwable> takeFirst() {
    var error = Optional.ofNullable(first);
    first = null;
    return error;
  }
}
